# The lease guard: starts one command and ends everything of it in time, whatever happens to who asked for it.
# For bash (3.2 at least) and busybox ash. Never names a variable without g_: what is exported here reaches the command.
#
# Started as the leader of a session of its own, with
#   $1 run id     $2 grace between TERM and KILL, in centiseconds
#   $3 directory of a cgroup made for the run, or ""
#   $4 directory of the FIFOs "control" and "word", or "open": these are open on 8 and 9, or ""   $5... command
# (a "set --" before this script may append the user's words, which keeps them out of the process list)
# and with g_mark set: the variable, NAME=VALUE, that each process of the run carries. It is a secret and stands in no argument: run ids
# are told to everybody, and whoever could mark his processes could keep the run from ending.
# Also set: g_linger, how many centiseconds child processes may outlive the command; g_wrappers, how many of the
# command's words precede the user's program; g_setup, shell code to run just before the command.
# The command's first words must make it the leader of a session without a fork (setsid).
#
# Without FIFOs: control lines on 0, words on 1, the command's output on 2, its input is empty.
# With FIFOs: the command has 0, 1 and 2 as they are; the FIFOs are removed once they are open.
#
# Control lines, moments in centiseconds of the boot clock (without /proc: of the wall clock):
#   until STOP KILL   TERM at STOP, nothing alive after KILL; the first one is awaited before anything starts; STOP 0: stop now
#   signal NAME       to the command's process group; once the command has exited, it ends the wait for its children
#   proceed           the reply to "lingering": kill the child processes now; assumed after 2 seconds
# Each line must be sent in one write. A line of any other form is skipped: the moments known stay in force. The end of the input means: stop now.
# Words: "refused" (the first line had passed, nothing was started), or "started PID", and then, only when nothing of the run is
# alive, "empty CODE [ended] [children]". "ended": the guard stopped the work. "children": it killed child processes that
# outlived the command, which "lingering" announces shortly before, and "killed NAME..." names. The agents of GnuPG and SSH
# are no such processes: they are killed only if the work is stopped. All words fit into the pipe, so no reader can block the guard.
# "exited CODE [ended] [children]" is the result so far, once the command has exited by itself. It does not mean that the run
# is over. It lets the reader keep the result if the guard dies, as a shell does when it cannot fork for its search.
# Without FIFOs, a TERM to the guard also adds "ended" after the command has exited, because the command probably received it too.

unset INDEXER_GUARD
g_run=$1 g_grace=$2 g_cgroup=$3 g_fifos=$4 g_over='' g_ends=0 g_tick=1 g_now=0 g_stop=0 g_kill=0 g_child=''
g_warned='' g_term='' g_code='' g_signal='' g_spare='' g_agents='' g_group_has_agent=''
shift 4

# A terminal's stop and hang-up, or a reader that went away, must not end or hold the one who has to end the command.
trap '' PIPE TSTP TTIN TTOU INT HUP
# TERM comes from whoever ends everything here: it is the end of the lease, not of the guard.
trap 'g_over=1 g_term=1' TERM
# Ends a read of ash as soon as the command has ended; bash finishes its read first.
trap : CHLD

if [ "$g_fifos" = open ]; then
    exec 6<&0 5>&1 7>&2
elif [ -n "$g_fifos" ]; then
    # shellcheck disable=SC2094
    # 4 is reader and writer at once, so that the next open waits for nobody: who asked may be gone already.
    exec 6<&0 5>&1 7>&2 4<>"$g_fifos/control" 8<"$g_fifos/control" 4<>"$g_fifos/word" 9>"$g_fifos/word" 4<&-
    PATH=$PATH:/bin:/usr/bin rm -r -- "$g_fifos"
else
    exec 8<&0 9>&1 6</dev/null 5>&2 7>&2
fi
exec </dev/null >/dev/null 2>&1

g_clock() {
    if read -r g_now g_line </proc/uptime; then
        g_now=${g_now%.*}${g_now#*.}
        g_now=${g_now#0} g_now=${g_now#0} # a container's own uptime may be 0.08, and 008 is no number
    else
        g_now=$(($(date +%s) * 100 + 99)) # the end of the second: never later than it is
    fi
}

g_take() { # obeys one control line
    # shellcheck disable=SC2086 # to be split
    set -- $1
    case "$#$1" in
        3until) case $2$3 in *[!0-9]*) ;; *) g_stop=$2 g_kill=$3 ;; esac ;;
        1proceed) g_patience=0 ;;
        2signal) if g_running; then kill -s "$2" -- "-$g_child"; else g_signal=$2; fi ;;
    esac
}

g_listen() { # waits for a control line, a short while, at the longest until the moment $1
    g_wait=$g_tick
    [ $(($1 - g_now)) -ge "$g_wait" ] || g_wait=$(($1 - g_now))
    [ "$g_wait" -ge 1 ] || g_wait=1
    [ "$g_wait" -ge 10 ] || g_wait=0$g_wait
    case ${BASH_VERSION:-5} in [123].*) g_wait=1 ;; *) g_wait=0.$g_wait ;; esac
    [ "$g_tick" -ge 25 ] || g_tick=$((g_tick + 1))
    g_first=''
    # A timeout within a line can lose its newline (bash) or its start (ash), so the short wait is only for the first character.
    if IFS= read -r -t "$g_wait" -n 1 g_first <&8 || [ -n "$g_first" ]; then
        if [ -n "$g_first" ] && IFS= read -r -t 1 g_line <&8; then g_take "$g_first$g_line"; fi
        g_ends=0 g_tick=1
    elif read -t 0 <&8; then # nothing came, yet nothing would block: the end, unless something came just now
        g_ends=$((g_ends + 1))
        [ "$g_ends" -lt 3 ] || g_deaf
    else
        g_ends=0
    fi
}

g_deaf() { # who asked is gone; from now on a read only waits, without a fork, which could fail where memory or pids ran out
    g_over=1
    if [ -e /proc/self/fd/8 ]; then exec 8<>/proc/self/fd/8; else sleep "$g_wait"; fi
}

g_alive() { # whether process $1 lives; its group and session. A zombie may stay for ever, but its threads may live on
    read -r g_line <"/proc/$1/stat" || return 1
    # shellcheck disable=SC2086 # to be split, behind a name that may hold blanks
    set -- ${g_line##*) }
    g_parent=$2 g_group=$3 g_session=$4
    case $1 in [ZX]) [ "${18}" -gt 1 ] ;; esac
}

g_running() {
    if [ -d /proc/self ]; then g_alive "$g_child"; else kill -0 "$g_child"; fi
}

g_search() { # the files $2... of processes in which one of the patterns $1 matches; what cannot be searched counts as found
    g_line=$1
    shift
    # The status is tested outside the subshell, which exits if it cannot fork.
    g_paths=$(echo "$g_line" | grep -lszE -f - "$@" || [ $? -le 2 ]) || g_paths="$g_paths unknown"
}

g_members() { # the pattern of a living process in one of the sessions $1, as its file "stat" shows it
    # A process may call itself what it likes, so only what stands behind the last bracket counts.
    g_line="[)] ([^ZX]( [0-9]+){2} ($1) |[ZX]( [0-9]+){2} ($1)( [-0-9]+){13} ([2-9]|1[0-9]))[^)]*\$"
}

g_pipe_end() { # whether the file $1 in fdinfo describes the reading (0) or writing (1) end of a pipe, as $2 says
    # The flags exclude opened files without a stat, which would block on a mount that hangs.
    { read -r g_line && read -r _ g_line; } <"$1" || return
    case $g_line in 0"$2" | 0400"$2" | 0200[04]00"$2") ;; *) false ;; esac
}

g_writes_to() { # whether the process in directory $1 writes to the pipe that descriptor $3 of the one in $2 reads
    g_pipe_end "$2/fdinfo/$3" 0 || return
    for g_writer in "$1"/fdinfo/*; do
        # shellcheck disable=SC3013 # ash has -ef
        g_pipe_end "$g_writer" 1 && [ "$1/fd/${g_writer##*/}" -ef "$2/fd/$3" ] && return
    done
    false
}

g_is_proxy() { # whether process $1 is the ProxyCommand of a shared connection. It is no child of the master, but has a pipe each way
    g_pipe_end "/proc/$1/fdinfo/0" 0 || return
    if [ -z "$g_masters" ]; then # a master's title overwrites its mark
        g_search '^ssh: .*mux]' /proc/[0-9]*/cmdline
        g_masters="$g_paths "
    fi
    for g_master in $g_masters; do
        g_master=${g_master%/*}
        g_writes_to "$g_master" "/proc/$1" 0 || continue
        for g_reader in "$g_master"/fdinfo/*; do
            g_writes_to "/proc/$1" "$g_master" "${g_reader##*/}" && return
        done
    done
    false
}

g_is_agent() { # whether process $1 is an agent that a tool has started by itself, or the child of a known agent
    g_alive "$1" || return
    case $g_agents in *" $g_parent "*) return 0 ;; esac
    case ${g_line#* } in
        '(gpg-agent) '* | '(dirmngr) '* | '(keyboxd) '* | '(scdaemon) '*) return 0 ;;
        '(ssh-agent) S '*) return 0 ;; # unless it sleeps, it may be about to become the COMMAND of "ssh-agent COMMAND"
    esac
    IFS= read -r -n 256 g_line <"/proc/$1/cmdline"
    case $g_line in 'ssh: '*'mux]'*) return 0 ;; esac # only the master of ControlPersist takes this title
    g_is_proxy "$1"
}

g_spare_agents() { # moves the agents from g_found to g_agents
    g_masters='' g_again=1
    while [ -n "$g_again" ]; do
        g_again='' g_work=''
        for g_pid in $g_found; do
            case "$g_work $g_agents" in *" $g_pid "*) continue ;; esac
            if g_is_agent "$g_pid"; then
                g_agents="$g_agents $g_pid " g_again=1
                [ "$g_group" != "$g_child" ] || g_group_has_agent=1
            else
                g_work="$g_work $g_pid"
            fi
        done
        g_found=$g_work
    done
}

g_release_agents() { # into the guard's own cgroup, so that the run's can be killed and removed
    for g_pid in $g_agents; do echo "$g_pid" >"${g_cgroup%/*}/cgroup.procs"; done
}

g_find() { # the living processes of the run into g_found: by mark, by session, by cgroup; fails when there are none
    g_found='' g_sessions=$g_child g_agents='' g_group_has_agent=''
    if [ ! -d /proc/self ]; then kill -0 -- "-$g_child" && g_found=' '; return; fi
    ! g_running || g_found=" $g_child" # in its first moments it has neither session nor mark
    g_members "$g_child"
    g_search "^$g_mark\$
$g_line" /proc/[0-9]*/environ /proc/[0-9]*/stat
    for g_path in $g_paths; do
        g_name=${g_path##*/} g_path=${g_path#/proc/}
        g_path=${g_path%%/*}
        if [ "$g_name" != environ ]; then g_found="$g_found $g_path"; continue; fi
        g_alive "$g_path" || continue
        g_found="$g_found $g_path"
        # Who is led by somebody without the mark is a guest there: that session is not the run's.
        [ "$g_session" != "$g_path" ] && [ -d "/proc/$g_session" ] || g_sessions="$g_sessions|$g_session"
    done
    if [ "$g_sessions" != "$g_child" ]; then # there are more than the one searched above
        g_members "$g_sessions"
        g_search "$g_line" /proc/[0-9]*/stat
        for g_path in $g_paths; do
            g_path=${g_path#/proc/}
            g_found="$g_found ${g_path%%/*}"
        done
    fi
    if [ -n "$g_cgroup" ]; then
        while read -r g_path; do g_found="$g_found $g_path"; done <"$g_cgroup/cgroup.procs"
    fi
    [ -z "$g_spare" ] || g_spare_agents
    if [ -n "$g_cgroup" ] && [ -z "$g_found" ]; then
        g_release_agents
        while read -r g_path; do [ "$g_path" != "populated 1" ] || g_found="$g_found "; done <"$g_cgroup/cgroup.events"
    fi
    [ -n "$g_found" ]
}

g_send_group() {
    [ -n "$g_group_has_agent" ] || kill -s "$1" -- "-$g_child"
}

g_send() { # signal $1 to all that was found and that g_send_group does not reach: nobody hears TERM twice
    for g_path in $g_found; do
        g_alive "$g_path" || continue
        if [ "$g_group" != "$g_child" ] || [ -n "$g_group_has_agent" ]; then kill -s "$1" "$g_path"; fi
    done
}

g_report_names() { # of the processes in g_found. A process can give itself any name, even one that includes its arguments
    g_names=''
    for g_pid in $g_found; do
        g_name=''
        read -r g_name _ <"/proc/$g_pid/comm"
        # shellcheck disable=SC3060 # ash has this replacement
        g_name=${g_name//[!A-Za-z0-9._+-]/_}
        case "$g_names " in *" $g_name "*) ;; *) g_names="$g_names${g_name:+ }$g_name" ;; esac
        [ "${#g_names}" -lt 100 ] || break
    done
    echo "killed$g_names" >&9
}

g_forget_agents() { # from now on they are killed like any other process
    g_spare='' g_agents='' g_group_has_agent=''
}

g_report() { # the word $1 with the exit code $2
    if [ -n "$g_term" ] && [ -z "$g_fifos" ]; then
        echo "$1 $2 ended${g_how# ended}" >&9
    else
        echo "$1 $2$g_how" >&9
    fi
}

g_ask() { # the group first, for that needs neither search nor fork; what is stopped hears TERM only when it goes on
    g_last=$((g_now + g_grace))
    [ -z "$g_code" ] || g_report exited "$g_code"
    g_send_group TERM
    g_send_group CONT
    ! g_find || { g_send TERM && g_send CONT; }
}

g_end() {
    [ "$g_now" -lt "$g_kill" ] || g_forget_agents
    g_send_group KILL
    if [ -n "$g_cgroup" ]; then
        g_release_agents
        echo 1 >"$g_cgroup/cgroup.kill"
    fi
    g_send KILL
}

g_leftovers() { # the command has exited but its children have not: waits for them until $g_patience, within the lease
    if [ -n "$g_over$g_how" ] || [ "$g_now" -ge "$g_stop" ] || [ "$g_now" -ge "$g_kill" ]; then
        [ -n "$g_how" ] || g_how=' ended children'
        g_forget_agents
    elif [ -n "$g_signal" ]; then
        g_how=' children'
        case $g_code-$g_signal in # interrupted work is not a success
            0-HUP) g_code=129 ;;
            0-INT) g_code=130 ;;
            0-*) g_code=143 ;;
        esac
        g_forget_agents
    elif [ "$g_now" -ge "$g_patience" ] && [ -n "$g_warned" ]; then
        g_how=' children'
    elif [ "$g_now" -ge "$g_patience" ]; then
        g_warned=1 g_patience=$((g_now + 200))
        echo lingering >&9 # the last chance to record their database connections
    fi
    [ -n "$g_how" ] || return
    [ -z "$g_code" ] || g_report_names
    g_ask
}

g_check_script() { # the kernel reports an interpreter line that ends in CRLF only as "No such file or directory"
    shift "${g_wrappers:?}"
    g_path=$1 g_paths=$PATH:
    case $1 in */*) g_paths='' ;; esac
    while [ -n "$g_paths" ]; do
        g_path=${g_paths%%:*}/$1 g_paths=${g_paths#*:}
        [ ! -x "$g_path" ] || break
    done
    [ -f "$g_path" ] && IFS= read -r -n 256 g_line <"$g_path" || return
    case $g_line in
        '#!'*$'\r') echo "$g_path has Windows (CRLF) line endings; convert it with dos2unix" >&7 ;;
    esac
}

IFS= read -r g_line <&8 && g_take "$g_line"
g_clock
if [ -n "$g_over" ] || [ "$g_now" -ge "$g_stop" ] || [ "$g_now" -ge "$g_kill" ]; then
    [ -z "$g_cgroup" ] || rmdir -- "$g_cgroup"
    echo refused >&9
    exit
fi

(
    trap - PIPE TSTP TTIN TTOU INT HUP TERM CHLD
    [ -z "$g_cgroup" ] || echo 0 >"$g_cgroup/cgroup.procs"
    export INDEXER_RUN_ID="$g_run" "${g_mark?}"
    eval "${g_setup?}"
    g_check_script "$@"
    exec "$@" <&6 >&5 2>&7 5>&- 6<&- 7>&- 8<&- 9>&-
) &
g_child=$!
PATH=$PATH:/bin:/usr/bin
# Whoever reads the output sees its end as soon as the command has closed it, and can send a line to make the guard look.
exec 5>&- 6<&- 7>&-
echo "started $g_child" >&9

while [ -z "$g_over" ] && [ "$g_now" -lt "$g_stop" ] && g_running; do
    g_listen "$g_stop"
    g_clock
done

g_how=''
if g_running; then
    g_how=' ended'
else
    wait "$g_child"
    g_code=$? g_spare=1
    g_report exited "$g_code"
fi
g_patience=$((g_now + ${g_linger:?}))
# Until it has a session of its own the child is a shell that might lose a TERM.
while [ "$g_now" -lt "$g_kill" ] && g_running && [ "${g_session:-}" = $$ ]; do
    g_tick=1
    g_listen "$g_kill"
    g_clock
done

g_tick=1 g_clean=0 g_last='' g_late='' g_searches=3 # for in the midst of an exec a process shows no mark
[ -z "$g_cgroup" ] || g_searches=2
! g_running || g_ask
while :; do
    # During a long wait for children, the command's process id may be reused. No process has the id set here.
    [ -z "$g_code" ] || ! g_running || g_child=99999999
    [ -z "$g_last" ] || { [ "$g_now" -lt "$g_last" ] && [ "$g_now" -lt "$g_kill" ]; } || g_late=1
    [ -z "$g_late" ] || g_end
    g_clean=$((g_clean + 1))
    if [ -n "$g_last" ] && [ -z "$g_late" ] && g_running; then
        g_clean=0 # no need to search
    elif g_find; then
        g_clean=0
        if [ -n "$g_late" ]; then g_send KILL; elif [ -z "$g_last" ]; then g_leftovers; fi
        [ "$g_now" -lt $((g_kill + 1000)) ] || exit 1 # not ours to kill; without the last word the run counts as alive
    fi
    [ "$g_clean" -lt "$g_searches" ] || break
    [ "$g_clean" != 1 ] || g_tick=1
    if [ "$g_clean" = 0 ] && [ -z "$g_last" ]; then g_listen "$g_stop"; else g_listen "$g_kill"; fi
    g_clock
done
[ -z "$g_cgroup" ] || rmdir -- "$g_cgroup"
[ -n "$g_code" ] || wait "$g_child"
g_report empty "${g_code:-$?}"
