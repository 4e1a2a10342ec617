node: ""
namespace: ""
maxRuns: 0
minNodes: 0
include: []
redis:
  topology: standalone
  uris: [redis://redis.example.com:6379/5]
  sentinelMaster: ""
  username: ""
  password: ""
  passwordFile: ""
  tls:
    ca: ""
    certificate: ""
    key: ""
    verifyHost: true
  sentinel:
    username: ""
    password: ""
    passwordFile: ""
    tls:
      ca: ""
      certificate: ""
      key: ""
      verifyHost: true
  commandTimeout: 1s
  required: false
  waitAfterStart: true
mysql:
  uri: mysql://coordinator@127.0.0.1:3306/magento
  password: ""
  passwordFile: ""
  tls:
    ca: ""
    certificate: ""
    key: ""
    verifyHost: true
  getLock: true
  lockName: "{database}|{key}"
  table: indexer_lock
  commandTimeout: 2s
  required: false
lock:
  keyPrefix: "indexer_lock:"
  ttl: 60s
  heartbeat: 10s
  minInterval: 10s
  killGrace: 5s
  earlyTakeover: false
triggers:
  channel: "indexer:trigger"
  remember: 24h
events:
  channel: "indexer:events"
  outputTail: 1000
history:
  stream: "indexer:history"
  maxLength: 50000
  keep: 7d
output:
  keep: 14d
  maxRunSize: 20MB
  maxSize: 1GB
  log: true
magento:
  root: ""
  discover: false
  indexCron: false
  watch: 0s
  watchSpacing: 0s
  opcache: false
  keepUnchangedListings: false
  monitorCron: false
  ignoreCronJobs: []
stop:
  wait: auto
http:
  host: 127.0.0.1
  port: 8085
  token: ""
  tokenFile: ""
  publicUrl: ""
door:
  socket: ""
  mode: "660"
  group: ""
log:
  format: logfmt
  level: info
notify:
  failures: 1
  remind: 24h
  targets: []
defaults:
  command: [bin/magento, "indexer:reindex", "{indexer}"]
  directory: /var/www/html
  env: {}
  envFile: []
  maskFile: [.env, .env.local, .env.prod, .env.prod.local, .env.production, .env.production.local]
  warnOnOutput: false
  failures: auto
  shell: sh
  enabled: true
  description: ""
  timeout: 12h
  hungAfter: auto
  successCodes: [0]
  waitForChildren: 5s
  whenBusy: skip
  onInterrupt: fail
  schedule: ""
  scheduleZone: UTC
  catchUp: 0s
  retries: []
  after: []
  nodes: []
  expectEvery: 0s
  expectSchedule: ""
  ping: ""
  whenBehind: 0
jobs:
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
  catalog_category_flat: {}
  catalog_product_flat: {}
  my_indexer:
    command: [bin/magento, "indexer:reindex", "{indexer}"] # [] if exec or a Java handler does the work
    directory: /var/www/html
    env: { MAGE_INDEXER_THREADS_COUNT: "4" }
    envFile: /etc/indexer-coordinator/my_indexer.env
    maskFile: [.env, .env.local]
    warnOnOutput: false
    failures: 3
    shell: sh
    enabled: true
    description: Rebuilds the index of our own module
    timeout: 2h
    hungAfter: 1h
    successCodes: [0, 24]
    waitForChildren: 5s
    whenBusy: queue
    onInterrupt: fail
    schedule: "30 4 * * *"
    scheduleZone: Europe/Berlin
    catchUp: 2h
    retries: [30s, 5m]
    after: [catalog_product_price]
    nodes: [web*]
    expectEvery: 24h
    expectSchedule: ""
    ping: https://monitor.example.com/ping/my-indexer
    whenBehind: 200000
    group: [catalog]
    ttl: 60s
    heartbeat: 10s
    minInterval: 10s
    killGrace: 5s
    earlyTakeover: false
