#!/usr/bin/env bash
# Locks that a script has for as long as it works; docs/reference/socket.md explains them. Needs Linux, bash and perl.
#   . door.sh
#   door lock 10 price || exit 75     # waits for 10 s
#   ...
#   door held || exit 76              # before what must not happen twice
#   door unlock                       # or just end
# $door_answer has the node's answer. Subshells that work at the same time need a door.sh each.

door() {
  if [ -z "${door_relay:-}" ]; then
    coproc door_process { exec perl -e "$door_program" "${INDEXER_DOOR:-/run/indexer-coordinator/door}" "${0##*/}"; }
    # What the script starts inherits these two (by ">&" it would not), and so the lock stands until that has ended as well.
    exec 8<"/dev/fd/${door_process[0]}" 9>"/dev/fd/${door_process[1]}" {door_process[0]}<&- {door_process[1]}>&-
    disown "$door_process_PID" # or "wait" would wait for it
    door_relay=yes
  fi
  echo "${*//$'\n'/ }" >&9
  read -r door_answer <&8
  [[ $door_answer = ok* ]]
}

# Keeps the connection, and makes a new one after a restart of the node.
door_program='
$| = 1; (my $path, $0) = @ARGV;
$SIG{$_} = "IGNORE" for qw(HUP INT TERM PIPE);
my ($node, $fence, $until, $owed, $heard) = (undef, "", 0, 0, "");
# Process ids repeat across containers, so the identity also has a random word and the PID namespace.
open my $random, "<", "/dev/urandom" or die "door.sh: cannot open /dev/urandom: $!\n";
sysread $random, my $word, 8;
my $namespace = readlink("/proc/self/ns/pid") =~ /(\d+)/ ? $1 : 0;
my $identity = "$$ " . unpack("H*", $word) . " pidns=$namespace";
my ($lifeline, $warned);
# A node that cannot see this process checks a shared lock on the lifeline file instead.
sub identify {
  my $answer = ask("process $identity") or return;
  my $file;
  if ($answer =~ /^ok lifeline (\S+)/ and open $file, "<", "$path-lifelines/$1" and flock $file, 1) {
    $lifeline = $file;
  } elsif ($answer ne "ok\n" and !$warned++) {
    warn "door.sh: locks will not survive a node restart; upgrade the node and mount the directory of $path\n";
  }
  return 1;
}
sub ask {
  my $answer; $owed++; syswrite $node, "$_[0]\n" or return;
  while ($owed) {
    while ($heard !~ /\n/) {
      my $ready = ""; vec($ready, fileno $_, 1) = 1 for *STDIN, $node;
      select $ready, undef, undef, undef;
      exit if vec $ready, fileno STDIN, 1; # nobody waits for the answer any more
      sysread $node, $heard, 4096, length $heard or return;
    }
    ($answer, $heard) = $heard =~ /^(.*?\n)(.*)/s; $owed--;
  }
  $answer;
}
sub connected {
  ($owed, $heard) = (0, ""); socket $node, 1, 1, 0;
  connect $node, pack("Sa*", 1, $path) or undef $node, return;
  identify() and ($fence or ask("unlock")); # it may have lost the answer to a lock
}
sub left { open my $clock, "<", "/proc/uptime"; $_[0] - (split " ", <$clock>)[0] }
while (my $line = <STDIN>) {
  chomp $line;
  my ($wait, $answer) = $line =~ /^lock (-?\d+)/ ? $1 : 0;
  my $end = $wait - left(0);
  until ($answer) {
    $answer = eval {
      local $SIG{ALRM} = sub { die "late\n" };
      alarm($line eq "held" ? 2 : $wait < 0 ? 0 : $wait + 10);
      my $heard = $node && ask($line) || connected() && ask($line);
      alarm 0; $heard;
    };
    last if $answer or $wait >= 0 && left($end) < 1;
    undef $node; sleep 1; # the node restarts: it is asked again for the time that is left
    $line =~ s/^lock \d+/"lock " . int left($end)/e;
  }
  # The node restarts, or hangs: what it said last still counts. A lock we might get without knowing is let go.
  undef $node unless $answer or $line eq "held";
  $answer ||= $line eq "held" && left($until) > 0 ? "ok $until $fence\n" : "error no node responds on $path\n";
  ($until, $fence) = ($1, $2) if $answer =~ /^ok ([\d.]+) (\d+)$/;
  ($until, $fence) = (0, "") if $line eq "unlock" or "$line $answer" =~ /^held no/;
  print $answer;
}'
