<?php
declare(strict_types=1);

namespace IndexerCoordinator\Locks;

/** One connection to the coordinator's node on this host, which holds one lock at a time. Made anew when the node was restarted: that frees nothing. */
class Connection
{
    /** @var array<string, true> the names of those whose "unlock" no node has heard */
    private static array $left = [];

    /** Whether it has a lock. If not, a new connection frees what it may have without knowing, for an answer was lost. */
    public bool $holds = false;
    private string $name;
    /** @var resource|null */
    private $stream = null;
    /** Why the last request got no answer. */
    public string $error = '';
    /** Whether a restarted node can tell that this process is still alive. */
    public bool $survivesRestart = true;
    /** @var resource|null a file lock that shows a node in another container that this process is alive */
    private $lifeline = null;

    public function __construct(private string $socket)
    {
        // A restarted node recognizes the holder by this name. A process id alone is not unique across containers.
        $namespace = (int) preg_replace('/\D/', '', (string) @readlink('/proc/self/ns/pid'));
        $this->name = sprintf('%d %s pidns=%d', getmypid(), bin2hex(random_bytes(8)), $namespace);
    }

    /** The answer to a line. Null: no node responds within so many seconds. */
    public function ask(string $line, int $patience): ?string
    {
        for ($try = 0; $try < 2; $try++) {
            $this->stream ??= $this->connect($patience);
            $answer = $this->stream ? $this->answer($line, $patience) : false;
            if ($answer !== false) {
                return rtrim($answer, "\n");
            }
            $late = !$this->stream || stream_get_meta_data($this->stream)['timed_out'];
            $this->stream = null;
            if ($late) {
                return null;
            }
        }
        return null;
    }

    /** Drops the connection; what it has is free when a node next responds to this process. */
    public function close(): void
    {
        self::$left[$this->name] = true;
        $this->holds = false;
        $this->stream = null;
    }

    /** @return resource|null */
    private function connect(int $patience)
    {
        $this->stream = @stream_socket_client('unix://' . $this->socket, $code, $why, $patience) ?: null;
        if ($this->stream === null) {
            $this->error = "the node is unreachable ($why)";
        }
        foreach ($this->stream ? [...array_keys(self::$left), $this->name] : [] as $name) {
            $keeps = $name === $this->name && $this->holds;
            $greeting = $this->answer("process $name", min($patience, 2));
            if ($greeting === false || !$keeps && $this->answer('unlock', min($patience, 2)) === false) {
                return null;
            }
            if ($name === $this->name) {
                $this->survivesRestart = $this->holdLifeline($greeting);
            }
            unset(self::$left[$name]);
        }
        return $this->stream;
    }

    private function holdLifeline(string $greeting): bool
    {
        if (preg_match('/^ok lifeline ([0-9a-f-]+)$/', $greeting, $match) !== 1) {
            return str_starts_with($greeting, 'ok');
        }
        $file = @fopen("{$this->socket}-lifelines/{$match[1]}", 'r');
        if ($file === false || !flock($file, LOCK_SH)) {
            return false;
        }
        $this->lifeline = $file;
        return true;
    }

    private function answer(string $line, int $patience): string|false
    {
        stream_set_timeout($this->stream, $patience);
        $sent = @fwrite($this->stream, $line . "\n");
        $answer = $sent ? @fgets($this->stream) : false;
        if ($answer === false) {
            $this->error = stream_get_meta_data($this->stream)['timed_out']
                ? "the node did not answer within $patience s"
                : 'the node closed the connection';
        }
        return $answer;
    }
}
