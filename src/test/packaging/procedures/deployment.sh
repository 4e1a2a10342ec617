# shellcheck shell=bash
# The manual's deployment script pauses the jobs when it fails, is reported by mail, and loses no trigger.

configure 'minNodes: 2' \
  'notify: { targets: [{ mail: { uri: "smtps://USER:PASSWORD@mail.example.com", from: node@example.com, to: [ops@example.com] } }] }'
each_server unit start

awk '/^#!\/bin\/bash$/ { in_script = 1 } /^```/ { in_script = 0 } in_script' "$PROJECT/docs/deploying.md" >deploy
printf '%s\n' '#!/bin/sh' 'test -e repaired || { indexer-coordinator trigger -q quick; exit 3; }' >switch-and-upgrade
chmod 755 deploy switch-and-upgrade

deploy() {
  on web1 sudo -u www-data env --chdir=/shared indexer-coordinator exec --all --wait=20m -- ./deploy
}

prints '(\w+: paused for 4 h.*\n?){2}' exits 3 deploy
eventually mentions 'critical: deployment \(exec-failed\)' cat mail
mentions 'CRITICAL: The deployment .* failed on web1 with exit code 3 after' exits 2 coordinator web2 status --check
exits 1 grep 'sudo -u' mail
[ ! -e quick ] || fail 'A job ran after the failed deployment.'

touch repaired
prints '(\w+: resumed\n?){2}' deploy
eventually prints 'web[12]' cat quick
eventually prints 'OK: no problems' coordinator web2 status --check
