# shellcheck shell=bash
# The examples in docs/reference/crontab-lines.md do on two servers what the original lines do on one.
#
# In one minute, cron runs the page's "Before" lines on web1. In a later minute, both servers run its "After" lines and
# jobs. Only the schedules are replaced. stand_in.sh plays the programs and records their calls.
# The steps that set up the servers come from the migration guide.

guide=migrating-from-cron.md
jobs_file=/etc/indexer-coordinator/jobs.d/app.yaml
crontabs=('crontab of www-data' 'crontab of reports' /etc/cron.d/sessions /etc/cron.d/backup)
programs=(
  /usr/local/sbin/{clean-sessions,backup-database} /srv/shop/bin/magento /srv/app/artisan
  /srv/app/bin/{warm-cache,low-stock,export-orders,send-report,feed,archive,newsletter}
  /srv/app/bin/{import-catalog,check-catalog,start-thumbnails,check-payments}
)
on_every_server=(clean-sessions warm-cache magento artisan)

# usage: [page=FILE] blocks LANGUAGE FIRST_LINE [HEADING]
# Prints the page's code blocks whose first line and heading match these regular expressions.
blocks() {
  awk -v language="$1" -v first_line="$2" -v wanted_heading="${3:-}" '
    !in_code && /^#/ { heading = $0 }
    $1 ~ /^```/ { in_code = !in_code; fence = $1; first = 1; next }
    in_code && first { selected = fence == "```" language && $0 ~ first_line && heading ~ wanted_heading; first = 0 }
    in_code && selected' "$PROJECT/docs/${page:-reference/crontab-lines.md}" | grep .
}

# usage: [page=FILE] follow SERVER HEADING
# Runs the commands under a heading of the page. Their output is shown only if one fails.
follow() {
  local commands
  commands=$(blocks bash . "$2")
  prints '(?s:.*)' on "$1" bash -ec "$commands" </dev/null
}

install_programs() {
  local root=$WORK/$1 program
  for program in "${programs[@]}"; do
    install -D "$PROJECT/src/test/packaging/stand_in.sh" "$root$program"
  done
  on "$1" bash -e <<'SCRIPT'
useradd --create-home reports
install -d -o www-data /var/www/outbox /srv/shop/var/log
touch /var/www/outbox/{a,b}.csv
ln -s /shared/result/exports /srv/exports
SCRIPT
}

# usage: minute_after SECONDS
# Prints the start of the first minute that leaves this much time for preparations, in seconds since 1970.
minute_after() {
  echo $((((EPOCHSECONDS + $1) / 60 + 1) * 60))
}

# Has no hour, so it is the same in UTC and in the page's scheduleZone. In the page's CRON_TZ it is 30 minutes off.
schedule_at() {
  echo "$(($1 / 60 % 60)) * * * *"
}

# usage: install_crontabs SERVER Before|After TIME
install_crontabs() {
  local crontab lines
  on "$1" systemctl stop cron
  for crontab in "${crontabs[@]}"; do
    lines=$(blocks crontab "^# ($2|Before and after): $crontab\$" | sed -E "s|^[0-9*]\S*( +\S+){4}|$(schedule_at "$3")|")
    case $crontab in
      /*) echo "$lines" >"$WORK/$1$crontab" ;;
      *) on "$1" crontab -u "${crontab##* }" - <<<"$lines" ;;
    esac
  done
  on "$1" rm -f /run/crond.reboot # without this file, cron assumes that the server has just booted
  on "$1" systemctl start cron
}

# usage: has_run SERVER Before|After TIME
# Whether cron has started all scheduled lines, and they and their mail and background work have finished.
has_run() {
  local expected
  expected=$(blocks crontab "^# ($2|Before and after): " | grep -c '^[0-9*]')
  prints "$expected" grep -cE 'CMD .*(/srv/|/usr/local/sbin/)' <(on "$1" journalctl --identifier=CRON --since="@$3") &&
    exits 1 on "$1" pgrep --list-full --parent "$(on "$1" systemctl show --value --property=MainPID cron)" &&
    exits 1 on "$1" pgrep --list-full --full '^/bin/sh .*bin/'
}

start_recording() {
  mkdir -m 777 result result/{calls,exports}
}

# usage: finish_recording NAME SERVER SERVER
# Writes the calls, the exported files and cron's mail to NAME/effects, without dates and server names. A program that
# belongs on every server is listed for both given servers, so the single server is given twice.
finish_recording() {
  local program file
  mv result "$1"
  mkdir "$1/effects"
  for program in "${programs[@]##*/}"; do
    if [[ " ${on_every_server[*]} " = *" $program "* ]]; then
      cat "$1/calls/$program.$2".* "$1/calls/$program.$3".*
    else
      cat "$1/calls/$program".*
    fi
  done >"$1/effects/calls"
  for file in "$1"/exports/*; do
    echo "$(basename "$file" | tr 0-9 N): $(zcat --force "$file")"
  done >"$1/effects/files"
  # The subject also has the command, which differs by the prefix.
  for file in cron-mail.*; do
    sed -nE '1,/^$/{ /^To:/p; s/^(Subject: Cron <[^@]*)@.*/\1>/p; d; }; p' "$file" | paste -sd '|'
    rm "$file"
  done | sort >"$1/effects/mail"
}

start_node() {
  {
    echo 'redis: { uris: ["redis://redis.example.com:6379/5"] }'
    echo 'notify: { targets: [{ mail: { uri: "smtps://USER:PASSWORD@mail.example.com", from: node@example.com, to: [ops@example.com] } }] }'
    page=$guide blocks yaml "^# $CONFIGURATION"
  } >"$WORK/$1$CONFIGURATION"
  page=$guide follow "$1" 'Prepare the configuration'
  unit "$1" start
  page=$guide follow "$1" 'Lines of other users'
  exits 1 on "$1" sudo -u reports test -w "$CONFIGURATION"
}

# usage: migrate SERVER TIME
migrate() {
  {
    blocks yaml "^# $jobs_file"
    echo jobs:
    blocks yaml ^jobs: | sed -E "/^jobs:/d; s/([sS]chedule): \"[^\"]*\"/\\1: \"$(schedule_at "$2")\"/"
  } >"$WORK/$1$jobs_file"
  blocks ini app-worker.service >"$WORK/$1/etc/systemd/system/app-worker.service"
  install_crontabs "$1" After "$2"
  page=$guide follow "$1" 'Switch over'
  follow "$1" 'Queue workers'
}

all_jobs_have_succeeded() {
  prints "$(grep -ci 'schedule: ' "$WORK/web1$jobs_file")" grep -cE ' idle .*succeeded' <(coordinator web1 status)
}

remove_examples() {
  on "$1" bash -e <<'SCRIPT'
crontab -u www-data -r
crontab -u reports -r
systemctl disable --quiet --now app-worker
systemctl stop indexer-coordinator
userdel reports
rm -r /etc/cron.d/{sessions,backup} /etc/systemd/system/app-worker.service /etc/indexer-coordinator/jobs.d
rm -r /home/reports /var/www/outbox /srv/{app,shop,exports} /usr/local/sbin/{clean-sessions,backup-database}
SCRIPT
}

each_server install_package
each_server install_programs
install -m 666 /dev/null catalog-in-use

# One server runs the original lines. The nodes start meanwhile, without jobs.
start_recording
time=$(minute_after 10)
install_crontabs web1 Before "$time"
each_server start_node
eventually has_run web1 Before "$time"
finish_recording single web1 web1

# Two servers run the migrated lines.
start_recording
time=$(minute_after 35)
each_server migrate "$time"
eventually has_run web1 After "$time"
eventually has_run web2 After "$time"
eventually all_jobs_have_succeeded
finish_recording fleet web1 web2

# The comparison would also pass if the same effect were missing on both sides.
mentions 'finished its background work' cat single/effects/calls
prints '(To: .*Subject: .*\n?){4}' cat single/effects/mail

diff --recursive {single,fleet}/effects
[ ! -e mail ] || fail 'A node sent a notification:' "$(cat mail)"

page=$guide follow web2 'Check the result'
each_server remove_examples
