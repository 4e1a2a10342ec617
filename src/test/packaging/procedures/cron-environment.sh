# shellcheck shell=bash
# One probe runs under cron and as the imported job. The import's output or the manual must name every difference.

page=$PROJECT/docs/reference/job-environment.md
changed_files=(
  /etc/{environment,localtime,timezone,login.defs,default/locale,pam.d/common-session-noninteractive}
  /etc/security/{pam_env,limits}.conf
)

customize_server() {
  on web1 tar --create --ignore-failed-read --file=/root/settings.tar "${changed_files[@]}" 2>/dev/null
  on web1 bash -e <<'SCRIPT'
printf '%s\n' 'PATH="/opt/ignored:/usr/bin"' 'export APP_ENV="production"' "API_TOKEN='hunter2'" >/etc/environment
echo 'FROM_PAM_ENV_CONF DEFAULT=1' >>/etc/security/pam_env.conf
echo 'LC_PAPER=C' >>/etc/default/locale
echo 'www-data - priority 5' >>/etc/security/limits.conf
echo 'session optional pam_umask.so usergroups' >>/etc/pam.d/common-session-noninteractive
sed -i 's/^UMASK.*/UMASK 077/' /etc/login.defs
# As timedatectl leaves them
ln -sf ../usr/share/zoneinfo/Europe/Berlin /etc/localtime
echo Etc/UTC >/etc/timezone
install -d -o www-data /var/www
# Cron must not find this one before the system's
ln -s /bin/false /usr/local/bin/gzip
SCRIPT
  cat >probe <<'SCRIPT'
#!/bin/sh
{
  env
  echo "umask=$(umask)"
  echo "user=$(id)"
  echo "directory=$(pwd -P)"
  echo "programs=$(command -v gzip) $(command -v php)"
  echo "zone=$(date +%Z)"
  echo "input=$(cat)"
  echo "priority=$(nice)"
  echo "limits=$(tr -s ' \n' ' ' </proc/self/limits)"
} >/shared/draft
mv /shared/draft /shared/probed
SCRIPT
  chmod 755 probe
}

restore_server() {
  on web1 rm -f "${changed_files[@]}" /usr/local/bin/gzip /tmp/cron-env.* /etc/indexer-coordinator/imported.yaml
  on web1 tar --extract --directory=/ --file=/root/settings.tar
  on web1 systemctl restart cron
}

# usage: value NAME FILE
value() {
  sed -n "s/^$1=//p" "$2"
}

# usage: manual_says TEXT
manual_says() {
  sed -n '/^## Differences from cron/,/^## /p' "$page" | grep -cF -- "$1" >/dev/null || fail "The manual omits $1"
}

# usage: explain NAME
# shellcheck disable=SC2016 # the backticks are Markdown
explain() {
  case $1 in
    PATH)
      mentions "cron's PATH is $(value PATH under-cron) " cat summary
      mentions " $(value PATH as-job)\n" cat summary
      prints "$(value PATH under-cron):.*" value PATH as-job
      ;;
    umask) mentions "umask, $(value umask as-job) under .* cron's is $(value umask under-cron)\\." cat summary ;;
    APP_ENV | API_TOKEN) mentions "$1.* /etc/environment" cat summary ;;
    FROM_PAM_ENV_CONF) manual_says pam_env.conf ;;
    LANG | LC_PAPER) manual_says /etc/default/locale ;;
    priority | limits) manual_says limits.conf ;;
    INDEXER_*) grep -qF "\`$1\`" "$page" || fail "The manual omits $1" ;;
    INVOCATION_ID | JOURNAL_STREAM | SYSTEMD_EXEC_PID | *_DIRECTORY) manual_says "systemd's own" ;;
    *) manual_says "\`$1\`" ;;
  esac
}

configure
customize_server

{ echo '* * * * * /shared/probe'; grep -F '(env; umask)' "$page"; } | on web1 crontab -u www-data -
on web1 systemctl restart cron
eventually test -e probed
eventually mentions 'APP_ENV=production(?s:.*)\n0007' on web1 sh -c 'cat /tmp/cron-env.*'
on web1 crontab -u www-data -r
mv probed under-cron

# A schedule that is not due during the trigger
echo '0 4 29 2 * /shared/probe' >line
on web1 sudo -H -u www-data indexer-coordinator config import <line >imported.yaml 2>summary
exits 1 grep -e production -e hunter2 imported.yaml summary
mentions 'scheduleZone: Europe/Berlin' cat imported.yaml

cp imported.yaml "$WORK/web1/etc/indexer-coordinator"
echo 'include: imported.yaml' >>"$WORK/web1$CONFIGURATION"
unit web1 start
coordinator web1 trigger -q --wait probe
mv probed as-job

comm -3 <(sort under-cron) <(sort as-job) | tr -d '\t' | cut -d= -f1 | sort -u >differences
mentions 'API_TOKEN\nAPP_ENV\nFROM_PAM_ENV_CONF(?s:.*)umask' env LC_ALL=C sort differences
while read -r name; do
  explain "$name"
done <differences

# The import's advice restores the variables, and keeps the PATH.
mentions 'add envFile: /etc/environment to defaults' cat summary
sed -i 's|^defaults:$|&\n  envFile: /etc/environment|' "$WORK/web1/etc/indexer-coordinator/imported.yaml"
unit web1 restart
coordinator web1 trigger -q --wait probe
prints hunter2 value API_TOKEN probed
prints "$(value PATH as-job)" value PATH probed
unit web1 stop

restore_server
