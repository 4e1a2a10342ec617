# Use the same file on every server, and check it with: indexer-coordinator config check
# All settings are listed in share/doc/indexer-coordinator/conf/coordinator.yaml (under /usr for the Debian package).

# The lock store that all servers share. Do not use a database that your application flushes.
#redis:
#  uris: ["redis://redis.example.com:6379/5"]

# The local socket serves trigger, exec and the Magento module without starting a JVM.
door:
  socket: /run/indexer-coordinator/door

#jobs:
#  product_feed:
#    command: php bin/export-feed.php
#    directory: /srv/shop
#    schedule: "*/10 * * * *" # in UTC, unless you set scheduleZone
#  # For the crontab line: indexer-coordinator exec -q --slot backup -- /usr/local/sbin/backup-database
#  backup:
#    command: []

# Where problems are reported.
#notify:
#  targets:
#    - mail: { uri: "smtp://localhost", from: coordinator@example.com, to: [ops@example.com] }
