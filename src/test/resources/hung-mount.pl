#!/usr/bin/perl
# usage: hung-mount.pl DIRECTORY
# Mounts a FUSE file system that behaves like a network share whose server is down. After a line on standard input, it
# recovers and is an empty directory. At the end of the input, it is unmounted. Needs root.
use strict;
use warnings;

my %OPCODE = (lookup => 1, forget => 2, getattr => 3, init => 26, interrupt => 36, batch_forget => 42);
my ($ENOENT, $ENOSYS) = (2, 38);

my ($directory) = @ARGV;
$^F = 255; # mount inherits the descriptor
open my $device, '+<', '/dev/fuse' or die "cannot open /dev/fuse: $!\n";
my $options = 'fd=' . fileno($device) . ',rootmode=40000,user_id=0,group_id=0';
system(qw(mount --internal-only --no-canonicalize -t fuse -o), $options, 'hung', $directory) == 0 or die "cannot mount\n";
STDOUT->autoflush;
print "mounted\n";

sub reply {
    my ($id, $error, $body) = @_;
    return syswrite $device, pack 'L l Q a*', 16 + length $body, -$error, $id, $body;
}

sub serve_request {
    sysread $device, my $request, 1 << 20 or return;
    my ($opcode, $id) = unpack 'x4 L Q', $request;
    return if grep { $opcode == $OPCODE{$_} } qw(forget batch_forget interrupt);
    return reply($id, 0, pack 'L4 S2 L', 7, 22, 0, 0, 0, 0, 4096) if $opcode == $OPCODE{init};
    return reply($id, 0, pack 'x16 Q x52 L L x20', 1, oct 40755, 2) if $opcode == $OPCODE{getattr};
    return reply($id, $opcode == $OPCODE{lookup} ? $ENOENT : $ENOSYS, '');
}

my $recovered;
while (1) {
    my $ready = '';
    vec($ready, fileno $_, 1) = 1 for \*STDIN, $recovered ? $device : ();
    select $ready, undef, undef, undef;
    serve_request() if vec $ready, fileno $device, 1;
    next unless vec $ready, fileno STDIN, 1;
    $recovered = sysread STDIN, my $line, 100 or last;
}
close $device;
system qw(umount --lazy --no-canonicalize), $directory;
