# shellcheck shell=bash
# An ordinary user follows the README, and needs sudo only where it is written. Only the schedules differ.

# usage: code_blocks HEADING [STEP]
# Prints the commands and files under a heading of the README, or those of one numbered step.
code_blocks() {
  awk -v heading="## $1" -v wanted="${2:+**$2.}" '
    /^## / { in_section = $0 == heading; step = "" }
    /^\*\*[0-9]+\./ { step = $1 }
    /^```/ { in_code = !in_code; is_output = $1 == "```text"; next }
    in_section && in_code && !is_output && step == wanted' "$PROJECT/README.md" | grep .
}

recipe() {
  code_blocks 'Protect a job' "$1"
}

# usage: as_operator SERVER DIRECTORY COMMANDS
as_operator() {
  on "$1" sudo -u ops env --chdir="$2" DEBIAN_FRONTEND=noninteractive bash -ec "$3"
}

run_step() {
  as_operator "$1" /dist "$(recipe "$2")"
}

set_up() {
  purge_package "$1"
  on "$1" useradd --create-home ops
  echo 'ops ALL=(ALL) NOPASSWD: ALL' >"$WORK/$1/etc/sudoers.d/ops"
  echo 'Defaults env_keep += DEBIAN_FRONTEND' >>"$WORK/$1/etc/sudoers.d/ops"
  mkdir -p "$WORK/$1/srv/shop/bin"
  cat >"$WORK/$1/srv/shop/bin/export-feed.php" <<'PHP'
<?php
file_put_contents('/shared/triggers', getenv('INDEXER_TRIGGER_ID') . "\n", FILE_APPEND);
echo "Größe\n";
PHP
  install /dev/stdin "$WORK/$1/usr/local/sbin/backup-database" <<'SH'
#!/bin/sh
echo "$(id -un) $(date +%H:%M)" >>/shared/backups
SH
  # apt's own lines vary, so only those of the package are compared.
  mentions 'Setting up indexer-coordinator .*
indexer-coordinator: edit .*, then run: systemctl enable --now indexer-coordinator' run_step "$1" 1
  recipe 2 | sed 's|"\*/10 |"* |' >>"$WORK/$1$CONFIGURATION"
  prints 'Created symlink .*(\nok .*)+' run_step "$1" 3
  rm "$WORK/$1/etc/sudoers.d/ops"
  recipe 4 | sed 's|^15 2 |* * |' | on "$1" crontab -u ops -
}

await_cron() {
  eventually mentions 'session closed for user ops' on "$1" journalctl --identifier=CRON
}

clean_up() {
  on "$1" rm -r /usr/local/sbin/backup-database /srv/shop
  eventually on "$1" userdel --remove ops
}

exits 1 recipe 6 # a new step must be added below
each_server set_up
each_server await_cron
each_server on crontab -u ops -r
eventually mentions 'product_feed .*succeeded' as_operator web1 / 'indexer-coordinator status'
uniq --repeated triggers
prints '(ops .*\n?)+' cat backups
uniq --repeated backups
find . -name 'cron-mail.*' -exec cat {} +

mentions '1\. mail to ops@example\.com: ok
(web[12]: product_feed (started|skipped|succeeded|queued).*\n)+product_feed: succeeded
(?s:.*)backup .*succeeded' run_step web2 5
prints 'Subject: .*[Tt]est.*' grep ^Subject: mail
mentions 'Größe' as_operator web1 / 'indexer-coordinator logs product_feed'
mentions 'command: \[\]' exits 69 as_operator web1 / 'indexer-coordinator trigger backup'

printf '%s\n' '#!/bin/sh' 'id -un' >deploy
chmod 755 deploy
prints '(.*held back\n)*ops' as_operator web1 /shared 'indexer-coordinator exec --all --wait=20m -- ./deploy'

exits 1 as_operator web1 / "test -w $CONFIGURATION"
for command in status doctor; do
  prints '.* group indexer-coordinator, and log in again' \
    on web1 sudo -u nobody sh -c "! indexer-coordinator $command"
done
each_server unit reload
each_server journal --priority=warning
each_server clean_up
