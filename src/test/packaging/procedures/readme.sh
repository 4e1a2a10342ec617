# shellcheck shell=bash
# The README's recipe works as written. Only the cron interval and the number of servers differ.

# usage: recipe STEP
# Prints the code blocks of a numbered step.
recipe() {
  awk -v wanted="**$1." '
    /^## / { in_recipe = /Protect a job/ }
    /^\*\*[0-9]+\./ { step = $1 }
    /^```/ { in_code = !in_code; next }
    in_recipe && in_code && step == wanted' "$PROJECT/README.md" | grep .
}

run_step() {
  on "$1" env --chdir=/dist bash -ec "$(recipe "$2")"
}

set_up() {
  purge_package "$1"
  mkdir -p "$WORK/$1/srv/shop/bin"
  cat >"$WORK/$1/srv/shop/bin/export-feed.php" <<'PHP'
<?php
file_put_contents('/shared/triggers', getenv('INDEXER_TRIGGER_ID') . "\n", FILE_APPEND);
echo 'Größe in ', getenv('APP_ENV'), "\n";
PHP
  # apt's own lines vary, so only those of the package are compared.
  mentions 'Setting up indexer-coordinator .*
indexer-coordinator: edit .*, then run: systemctl enable --now indexer-coordinator' run_step "$1" 1
  recipe 2 | sed 's/^minNodes: 3/minNodes: 2/' >>"$WORK/$1$CONFIGURATION"
  prints 'Created symlink .*(\nok .*)+' run_step "$1" 3
  recipe 4 | sed 's|^\*/10 |* |' | on "$1" crontab -u www-data -
}

await_cron() {
  eventually mentions 'session closed for user www-data' on "$1" journalctl --identifier=CRON
}

exits 1 recipe 6 # a new step must be added below
each_server set_up
each_server await_cron
each_server on crontab -u www-data -r
eventually mentions succeeded coordinator web1 status
uniq --repeated triggers
find . -name 'cron-mail.*' -exec cat {} +

prints '1\. mail to ops@example\.com: ok
(web[12]: product_feed (started|skipped|succeeded).*\n)+product_feed: succeeded
INDEXER .*
product_feed +idle .* succeeded .*

NODE .*
web1 .*
web2 .*' run_step web2 5
prints 'Subject: .*[Tt]est.*' grep ^Subject: mail
prints 'Größe in prod\n.* product_feed succeeded .*' coordinator web1 logs product_feed
each_server unit reload
each_server journal --priority=warning
