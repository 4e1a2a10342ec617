# shellcheck shell=bash
# As under cron, a job can write to /etc and /usr through sudo, and cannot report to systemd as the node.

# shellcheck disable=SC2016 # expanded by the job
configure \
  '  renew: { command: [sudo, touch, /etc/renewed, /usr/local/renewed] }' \
  '  inspect: { command: [sh, -c, "env >variables; yes 2>pipe-errors | head -n 1; echo Größe $(id -un) >greeting"] }'
echo 'www-data ALL=NOPASSWD: /usr/bin/touch' >"$WORK/web1/etc/sudoers.d/renew"
unit web1 start
coordinator web1 trigger -q --wait renew
on web1 rm /etc/renewed /usr/local/renewed /etc/sudoers.d/renew

coordinator web1 trigger -q --wait inspect
prints 'Größe www-data' cat greeting
cat pipe-errors # systemd ignores SIGPIPE, which jobs must not inherit
exits 1 grep ^NOTIFY_SOCKET= variables
