node: ""
namespace: ""
redis:
  topology: standalone
  uris: [redis://127.0.0.1:6379/0]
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
triggers:
  channel: "indexer:trigger"
  remember: 24h
events:
  channel: "indexer:events"
  outputTail: 0
history:
  stream: "indexer:history"
  maxLength: 50000
  keep: 7d
magento:
  root: ""
  discover: false
stop:
  wait: 0s
http:
  host: 127.0.0.1
  port: 8085
  token: ""
  tokenFile: ""
log:
  format: logfmt
  level: info
defaults:
  command: [bin/magento, "indexer:reindex", "{indexer}"]
  directory: /var/www/html
  timeout: 12h
  whenBusy: skip
  schedule: ""
  scheduleZone: UTC
indexers:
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
    command: [bin/magento, "indexer:reindex", "{indexer}"]
    directory: /var/www/html
    timeout: 12h
    ttl: 60s
    heartbeat: 10s
    minInterval: 10s
    killGrace: 5s
    whenBusy: skip
    schedule: ""
    scheduleZone: UTC
    group: [catalog]
    env: { MAGE_INDEXER_THREADS_COUNT: "4" }
