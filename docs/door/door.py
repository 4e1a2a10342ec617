"""Locks that a program has for as long as it lives; docs/reference/socket.md explains them. Needs Linux and Python 3.

    door = Door()
    if door.lock("price", wait=10):     # until door.unlock(), or the end
        door.check()                    # before what must not happen twice: raises Lost
"""
import fcntl
import os
import socket
import time
import warnings


class Lost(Exception):
    """The lock may have another holder now."""


def _new_identity():
    """Process ids repeat across containers, so the identity also has a random word and the PID namespace."""
    try:
        namespace = os.stat("/proc/self/ns/pid").st_ino
    except OSError:
        namespace = 0
    return "%d %s pidns=%d" % (os.getpid(), os.urandom(8).hex(), namespace)


class Door:
    """One connection to the node on this host. Not for several threads at once; a forked child begins without locks."""
    _left = set()  # connections whose "unlock" no node has heard

    def __init__(self, path=os.environ.get("INDEXER_DOOR", "/run/indexer-coordinator/door")):
        self.path, self._socket, self._pid = path, None, os.getpid()
        self._identity, self._lifeline = _new_identity(), None
        self.fence, self.until = "", 0.0  # larger than the fence of all who had the lock before; by the boot clock

    def lock(self, *indexers, wait=0):
        """Takes all these locks or none; says whether it has them. Waits so many seconds, without end if negative. Raises OSError if nobody can say."""
        try:
            return self._keep(self._ask("lock %s %s" % (wait, " ".join(indexers)), None if wait < 0 else wait + 10))
        except OSError:
            self._close()  # else we might have it without knowing
            raise

    def check(self):
        """Returns the seconds that remain of the lease. Raises Lost if the lock may have another holder."""
        try:
            if self.fence and not self._keep(self._ask("held")):
                self.until = 0.0
        except OSError:
            pass  # the node restarts, or hangs: what it said last still counts
        left = self.until - time.clock_gettime(time.CLOCK_BOOTTIME)
        if left <= 0:
            raise Lost()
        return left

    def unlock(self):
        """Frees the locks. Harmless if there are none."""
        try:
            self._ask("unlock")
        except OSError:
            self._close()
            Door._left.add(self._identity)
        self.fence, self.until = "", 0.0

    def _keep(self, answer):
        words = answer.split()
        if words[0] in ("error", "silent"):
            raise (ValueError if words[0] == "error" else OSError)(answer)
        if words[0] == "ok":
            self.until, self.fence = float(words[1]), words[2]
        return words[0] == "ok"

    def _ask(self, line, timeout=2):
        if self._pid != os.getpid():
            self._close()
            self._pid, self.fence, self.until = os.getpid(), "", 0.0
            self._identity, self._lifeline = _new_identity(), None
        if self._socket:
            try:
                return self._answer(line, timeout)
            except ConnectionError:
                self._close()  # by a node that has been restarted
        self._socket, self._owed, self._heard = socket.socket(socket.AF_UNIX), 0, b""
        try:
            self._socket.connect(self.path)
            for name in [*Door._left, self._identity]:
                answer = self._answer("process " + name, 2)
                if name == self._identity and answer != "ok":
                    self._hold_lifeline(answer)
                if not self.fence or name in Door._left:
                    self._answer("unlock", 10)  # the answer to a lock may have been lost
        except OSError:
            self._close()
            raise
        Door._left.clear()
        return self._answer(line, timeout)

    def _hold_lifeline(self, answer):
        """A node that cannot see this process checks a shared lock on the lifeline file instead."""
        try:
            if not answer.startswith("ok lifeline "):
                raise OSError(answer)
            lifeline = open("%s-lifelines/%s" % (self.path, answer.split()[2]), "rb")
            fcntl.flock(lifeline, fcntl.LOCK_SH)
            self._lifeline = lifeline
        except OSError as error:
            warnings.warn("locks will not survive a node restart: %s" % error)

    def _answer(self, line, timeout):
        self._socket.settimeout(timeout)
        self._socket.sendall(line.replace("\n", " ").encode() + b"\n")
        self._owed += 1
        while self._owed:  # an answer that came too late for its question is passed over
            while b"\n" not in self._heard:
                part = self._socket.recv(4096)
                if not part:
                    raise ConnectionError("the node has closed the connection")
                self._heard += part
            answer, self._heard = self._heard.split(b"\n", 1)
            self._owed -= 1
        return answer.decode()

    def _close(self):
        if self._socket:
            self._socket.close()
        self._socket = None
