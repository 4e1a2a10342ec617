# indexer-coordinator: every key with its default. A line such as "#key:" is an inactive example.
# Validate changes with "indexer-coordinator config check", then reload the node (SIGHUP).
# docs/reference/settings.md covers value syntax, environment variables and which keys must match on all nodes.

# This node's name: at most 63 letters, digits, ".", "_" or "-". Empty: the host name.
node: ""

# Prefix of every key, channel and stream, such as "shop1:". Required when two fleets share a Redis server,
# even in different databases, because a plain PUBLISH reaches the nodes of all databases.
# A sharded Redis behind one address needs a hash tag, such as "{shop1}:".
namespace: ""

# Maximum concurrent job runs on this node. Further runs go to other nodes or are queued. 0: no limit.
maxRuns: 0

# The number of servers. It is a critical problem if fewer nodes have been running for 2 minutes, however they stopped.
# 0: report each node that dies instead, but none that was stopped cleanly.
minNodes: 0

# Files with more jobs, relative to this file, such as ["jobs.d/*.yaml"]. Each has "jobs", and may have "defaults".
include: []

redis:
  # standalone, sentinel, cluster, redlock (3, 5 or 7 independent servers) or none. See docs/reference/redis.md.
  # With none, locks are kept in MySQL. Without MySQL they are in memory and exclude no other node.
  # See "Run without a shared store" in docs/reference/operations.md.
  topology: standalone
  # The server, all sentinels, some cluster members or all Redlock servers. Use rediss:// for TLS, or
  # unix:///run/redis/redis.sock?db=0 for a socket. Avoid a database that Magento's cache:flush empties.
  # There is no default: set this key, or topology none.
  #uris: [redis://redis.example.com:6379/5]
  # With topology sentinel: the name in "sentinel monitor NAME ...".
  sentinelMaster: ""
  # Credentials in the address override these. Set either password or passwordFile.
  username: ""
  password: ""
  passwordFile: ""
  # PEM files for rediss://.
  tls:
    # Trusted certificates. Empty: the system's and the JVM's.
    ca: ""
    # Client certificate and private key. Set both or neither.
    certificate: ""
    key: ""
    # Whether the server's certificate must match its host name.
    verifyHost: true
  # Credentials for the sentinels themselves. If tls is unchanged here, redis.tls applies.
  sentinel:
    username: ""
    password: ""
    passwordFile: ""
    tls:
      ca: ""
      certificate: ""
      key: ""
      verifyHost: true
  # Request timeout. A slower store is treated as down.
  commandTimeout: 1s
  # true: a run needs a lease in Redis, even if MySQL is up. Unless mysql.required is true, it can start without MySQL.
  required: false
  # New locks wait for one TTL after Redis has started or a replica was promoted, because locks may have been lost.
  # Set false only for tests.
  #waitAfterStart: true

# MySQL or MariaDB as a lock store, alone or in addition to Redis.
#mysql:
#  # Use mysqls:// for TLS, or append ?socket=/run/mysqld/mysqld.sock for a socket. Magento's database works.
#  uri: mysql://coordinator@127.0.0.1:3306/magento
#  # Set the password in only one of uri, password and passwordFile.
#  password: ""
#  passwordFile: ""
#  # As for Redis.
#  tls:
#    ca: ""
#    certificate: ""
#    key: ""
#    verifyHost: true
#  # Also take a GET_LOCK, for programs that check nothing else. Ineffective with Galera or multiplexing proxies.
#  getLock: true
#  # The GET_LOCK name. {key} is namespace + lock.keyPrefix + job. Names over 64 bytes are shortened with a hash.
#  lockName: "{database}|{key}"
#  # The lease table. It is created if it is missing and the user has the privilege.
#  table: indexer_lock
#  # Request timeout. A slower store is treated as down.
#  commandTimeout: 2s
#  # false: while MySQL is down, new runs wait in Redis, and running jobs continue, except Magento's own.
#  # true: every trigger and run needs MySQL, even if Redis is up.
#  required: false

# The sum of heartbeat, killGrace and the longest commandTimeout of the stores must be less than ttl.
lock:
  # A lock's key is namespace + keyPrefix + job. Scripts that set the same key share the lock.
  keyPrefix: "indexer_lock:"
  # How long a dead node's lock delays a takeover. It does not limit run time. At least 1s.
  ttl: 60s
  # Lease renewal interval, at most ttl / 3. If omitted: 10s or ttl / 3, whichever is shorter.
  heartbeat: 10s
  # A published trigger without an id is dropped this soon after a start, except with whenBusy: queue.
  # The trigger command and HTTP always send an id; use --slot there.
  minInterval: 10s
  # Time between SIGTERM and SIGKILL when a job is stopped.
  killGrace: 5s
  # Whether a node that restarts after a crash frees its runs' locks before they expire. Set it to true, here or
  # for one job, only if the work ends with the job's local processes and its statements on mysql.uri.
  # If omitted: true for Magento's indexers and index_cron with their own commands and database, otherwise false.
  #earlyTakeover: false

triggers:
  # The Redis channel for triggers.
  channel: "indexer:trigger"
  # How long a trigger id is recognized as a duplicate. Each job keeps its last 50 ids.
  remember: 24h

events:
  # Events are published on <channel>:<event>:<job>.
  channel: "indexer:events"
  # Bytes of a failed run's output in its "released" event: 0 to 2048. 0 also keeps output out of notifications.
  outputTail: 1000

# The Redis stream of past events: its key, maximum length and maximum age.
history:
  stream: "indexer:history"
  maxLength: 50000
  keep: 7d

# The runs of this node and their output, kept in its state directory. Changes need a restart. See docs/reference/output.md.
output:
  # Runs are deleted at this age. Each job's newest run and newest failure are kept longer.
  keep: 14d
  # The limit for one run. If a run prints more, the start and the end of its output are kept.
  maxRunSize: 20MB
  # The limit for all runs together. 0: store nothing on disk.
  maxSize: 1GB
  # false: job output is not copied to the node's log.
  log: true

# Only root is needed. See docs/magento.md.
magento:
  # Magento's root directory. Its app/etc/env.php supplies the MySQL settings that are not set here, including TLS.
  root: ""
  # If omitted, the next two are true if env.php supplies the database and no job of yours runs the "index" cron group.
  # true: add Magento's indexers and their groups as jobs. Keys under "jobs" override them.
  #discover: false
  # true: a job named index_cron replaces Magento's "index" cron group. Remove that group from every crontab.
  # Unless you write true, the nodes index only if env.php has 'indexer' => ['use_application_lock' => true].
  #indexCron: false
  # Changelog poll interval, such as 1s. 0s: changes are applied once a minute only.
  watch: 0s
  # Least time between the starts of two consecutive watch runs, such as 15s. At most 1m.
  watchSpacing: 0s
  # true: the PHP of indexCron keeps compiled code in the node's state directory, and so starts faster.
  opcache: false
  # true: a search update that changes none of a category's documents does not purge that category.
  keepUnchangedListings: false
  # true: report a problem if Magento's own cron stops, or one of its jobs keeps failing or being missed.
  monitorCron: false
  # Job codes or globs that monitorCron does not report, such as ["newsletter_*"].
  ignoreCronJobs: []

stop:
  # How long a stopping node waits for its runs before it kills them. auto waits up to 10m for a run that would not be
  # repeated, and hands off the others at once. Keep the wait + lock.killGrace + 5s below Kubernetes'
  # terminationGracePeriodSeconds. The systemd unit allows any value.
  wait: auto

http:
  # On any address other than loopback, triggers and reads also need the token.
  host: 127.0.0.1
  # 0: any free port, which is logged.
  port: 8085
  # Required for changes and for job output. Set one of these, or the node generates a token in its state directory.
  token: ""
  tokenFile: ""
  # The dashboard's address behind a reverse proxy, such as https://jobs.example.com/. Messages link to it.
  publicUrl: ""

# The local socket through which programs on this host take locks. See docs/reference/socket.md.
door:
  # A path such as /run/indexer-coordinator/door, in a directory that only the node's user can write. Empty: none.
  socket: ""
  # Permissions, as for chmod: 660 admits the node's user and the group, 666 every local user.
  mode: "660"
  # The socket's group. The node's user must be a member. Empty: indexer-coordinator if this file
  # belongs to that group, and otherwise the primary group of the node's user.
  group: ""

log:
  # logfmt or json
  format: logfmt
  # trace, debug, info, warn or error
  level: info

notify:
  # Consecutive failures before a job is reported.
  failures: 1
  # Interval between reminders of an open problem. 0s: never.
  remind: 24h
  # Any number of these:
  # - webhook: https://alerts.example.com/hook
  # - slack: ${SLACK_WEBHOOK_URL}
  # - mail: { uri: "smtps://user:password@mail.example.com", from: cron@example.com, to: [ops@example.com] }
  # - command: [/usr/local/bin/page]
  # - { webhook: "https://erp.example.com/hook", headers: { X-Api-Key: KEY }, jobs: ["erp_*"], severity: critical }
  # Every target takes the filters jobs and severity. Only a webhook takes headers.
  # A mail target also takes tls, ca and helo; see docs/reference/notifications.md#mail.
  targets: []

# Every job inherits these. docs/reference/settings.md#job-keys describes each key.
defaults:
  # A shell line, or a list of the program and its arguments.
  command: [bin/magento, "indexer:reindex", "{indexer}"]
  directory: /var/www/html
  env: {}
  # Files with NAME=value lines, relative to the directory. They are read before each run.
  #envFile: []
  # Files that the application reads itself, in the directory. Their secrets are masked, and nothing is exported.
  # If omitted, these files are also read in the directory of a cd that starts the command.
  #maskFile: [.env, .env.local, .env.prod, .env.prod.local, .env.production, .env.production.local]
  # With true, a run that succeeds but prints something opens the warning unexpected-output.
  #warnOnOutput: false
  # Notify after this many consecutive failures. auto: the value of notify.failures.
  #failures: auto
  # With bash, a shell line fails if any of its steps fails. With sh, only the last step counts.
  # If it is not set, a pipeline runs under bash, and any other line that can hide a failure is an error.
  #shell: sh
  # With false, schedules and triggers start no run.
  #enabled: true
  # Plain text for the dashboard, "status JOB" and notifications.
  #description: ""
  timeout: 12h
  # Report a run as hung after this time. auto: twice the longest recent success, at least 15m. 0s: never.
  hungAfter: auto
  # Exit codes that count as success. The list replaces the default, so include 0.
  successCodes: [0]
  # Child processes that outlive the command this long are killed. The run then fails, except with 0s.
  waitForChildren: 5s
  # skip or queue
  whenBusy: skip
  # repeat or fail. Use repeat for jobs that are safe to rerun after a crash.
  # If omitted: repeat for Magento's jobs and for jobs with retries, otherwise fail.
  #onInterrupt: fail
  # A cron expression in quotes, such as "*/10 * * * *", "0 4 L * *", "@daily" or "@every 10s", or a list of them.
  schedule: ""
  scheduleZone: UTC
  catchUp: 0s
  retries: []
  # Jobs, or Magento indexes such as "index:catalog_product_price".
  after: []
  nodes: []
  expectEvery: 0s
  # Instead of expectEvery: the cron expression at which something else triggers the job, or a list of them.
  expectSchedule: ""
  ping: ""
  whenBehind: 0

# The jobs. These are the indexers of Magento Open Source; with magento.root you can remove them.
# "indexers" is another name for this section.
jobs:
  # Jobs in one group never overlap. Reindexing one of these also runs others in the group.
  catalog_category_product: { group: catalog }
  catalog_product_attribute: {}
  catalog_product_category: { group: catalog }
  catalog_product_price: { group: catalog }
  cataloginventory_stock: { group: catalog }
  catalogrule_product: { group: catalog }
  catalogrule_rule: { group: catalog }
  catalogsearch_fulltext: { group: catalog }
  customer_grid: {}
  design_config_grid: {}
  inventory: { group: catalog }
  # Only if the flat catalog is enabled:
  #catalog_category_flat: {}
  #catalog_product_flat: {}

  # A job that sets every key:
  #my_indexer:
  #  command: [bin/magento, "indexer:reindex", "{indexer}"] # [] if exec or a Java handler does the work
  #  directory: /var/www/html
  #  env: { MAGE_INDEXER_THREADS_COUNT: "4" }
  #  envFile: /etc/indexer-coordinator/my_indexer.env
  #  maskFile: [.env, .env.local]
  #  warnOnOutput: false
  #  failures: 3
  #  shell: sh
  #  enabled: true
  #  description: Rebuilds the index of our own module
  #  timeout: 2h
  #  hungAfter: 1h
  #  successCodes: [0, 24]
  #  waitForChildren: 5s
  #  whenBusy: queue
  #  onInterrupt: fail
  #  schedule: "30 4 * * *"
  #  scheduleZone: Europe/Berlin
  #  catchUp: 2h
  #  retries: [30s, 5m]
  #  after: [catalog_product_price]
  #  nodes: [web*]
  #  expectEvery: 24h
  #  expectSchedule: ""
  #  ping: https://monitor.example.com/ping/my-indexer
  #  whenBehind: 200000
  #  group: [catalog]
  #  ttl: 60s
  #  heartbeat: 10s
  #  minInterval: 10s
  #  killGrace: 5s
  #  earlyTakeover: false
