rule_files: [../../../conf/prometheus-rules.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    name: each alert fires for its reason
    input_series:
      - { series: 'indexer_lock_lost_total{indexer="price",cause="taken",instance="web1"}', values: '_x20 1x20' }
      - { series: 'indexer_store_up{store="redis",instance="web1"}', values: '1x10 0x30' }
      - { series: 'indexer_lock_held_seconds{indexer="price",instance="web1"}', values: '0+60x60' }
      - { series: 'indexer_run_seconds_sum{indexer="price",outcome="succeeded",instance="web1"}', values: '0+300x60' }
      - { series: 'indexer_run_seconds_count{indexer="price",outcome="succeeded",instance="web1"}', values: '0+1x60' }
      - { series: 'indexer_last_success_timestamp_seconds{indexer="price",instance="web1"}', values: '-90000x60' }
      - { series: 'indexer_lock_heartbeat_late_total{indexer="price",instance="web1"}', values: '0x20 1x40' }
      - { series: 'indexer_lock_skipped_total{indexer="price",reason="given-up",instance="web1"}', values: '_x20 1x40' }
      - { series: 'indexer_run_seconds_count{indexer="stock",outcome="failed",instance="web1"}', values: '_x10 2x50' }
      - { series: 'indexer_nodes_gone{instance="web1"}', values: '0x10 1x50' }
      - { series: 'indexer_problems{kind="too-few-nodes",instance="web1"}', values: '0x10 1x50' }
    alert_rule_test:
      - { eval_time: 10m, alertname: IndexerTooFewNodes, exp_alerts: [] }
      - { eval_time: 12m, alertname: IndexerTooFewNodes, exp_alerts: [{ exp_labels: { severity: critical }, exp_annotations: { summary: "Fewer nodes are running than minNodes requires", description: "For the missing nodes: indexer-coordinator status" } }] }
      - { eval_time: 10m, alertname: IndexerNodeGone, exp_alerts: [] }
      - { eval_time: 15m, alertname: IndexerNodeGone, exp_alerts: [{ exp_labels: { severity: critical }, exp_annotations: { summary: "Nodes that are gone: 1", description: "For their names: indexer-coordinator status" } }] }
      - { eval_time: 25m, alertname: IndexerLockLost, exp_alerts: [{ exp_labels: { severity: warning, indexer: price, cause: taken }, exp_annotations: { summary: "price lost its lock during a run (taken)", description: "The run was stopped. Check the lock stores, then run: indexer-coordinator status price" } }] }
      - { eval_time: 19m, alertname: IndexerLockLost, exp_alerts: [] }
      - { eval_time: 25m, alertname: IndexerStoreDown, exp_alerts: [{ exp_labels: { severity: critical, store: redis, instance: web1 }, exp_annotations: { summary: "web1 cannot reach redis", description: "Check the store and the network: indexer-coordinator doctor" } }] }
      - { eval_time: 9m, alertname: IndexerStoreDown, exp_alerts: [] }
      - { eval_time: 29m, alertname: IndexerRunOverdue, exp_alerts: [] }
      - { eval_time: 40m, alertname: IndexerRunOverdue, exp_alerts: [{ exp_labels: { severity: warning, indexer: price }, exp_annotations: { summary: "price has run for 40m 0s, three times as long as usual", description: "Read its output: indexer-coordinator status price. To stop it: indexer-coordinator cancel price" } }] }
      - { eval_time: 10m, alertname: IndexerNoSuccess, exp_alerts: [{ exp_labels: { severity: warning, indexer: price }, exp_annotations: { summary: "price has not succeeded for 1d 1h 10m 0s", description: "For the cause: indexer-coordinator contention price" } }] }
      - { eval_time: 20m, alertname: IndexerNeverSucceeded, exp_alerts: [] }
      - { eval_time: 40m, alertname: IndexerNeverSucceeded, exp_alerts: [{ exp_labels: { severity: warning, indexer: stock }, exp_annotations: { summary: "stock has run 2 times, and never succeeded", description: "Read its output: indexer-coordinator logs stock" } }] }
      - { eval_time: 15m, alertname: IndexerHeartbeatLate, exp_alerts: [] }
      - { eval_time: 25m, alertname: IndexerHeartbeatLate, exp_alerts: [{ exp_labels: { severity: warning, indexer: price, instance: web1 }, exp_annotations: { summary: "web1 renews the lock of price late", description: "The node is overloaded or was frozen, or the lock store is slow (indexer_lock_heartbeat_seconds_max)." } }] }
      - { eval_time: 9m, alertname: IndexerFailing, exp_alerts: [] }
      - { eval_time: 15m, alertname: IndexerFailing, exp_alerts: [{ exp_labels: { severity: warning, indexer: stock }, exp_annotations: { summary: "stock is failing", description: "Read its output: indexer-coordinator logs stock" } }] }
      - { eval_time: 25m, alertname: IndexerGivenUp, exp_alerts: [{ exp_labels: { severity: critical, indexer: price }, exp_annotations: { summary: "price was abandoned after its node died", description: "Check whether the job exhausts the server's memory, then trigger it again." } }] }
  - interval: 30s
    name: a store that keeps restarting, and then stays down
    input_series:
      - { series: 'indexer_store_up{store="redis",instance="web1"}', values: '1 1 0 1 1 1 0 1 1 0 1 1 1 0 1 1 0x20' }
      - { series: 'indexer_problems{kind="store-down",instance="web1"}', values: '0 0 1 0 0 0 1x30' }
    alert_rule_test:
      - { eval_time: 2m, alertname: IndexerStoreUnstable, exp_alerts: [] }
      - { eval_time: 6m, alertname: IndexerStoreUnstable, exp_alerts: [{ exp_labels: { severity: critical }, exp_annotations: { summary: "A lock store keeps restarting or disconnecting", description: "For the store and its effect: indexer-coordinator status" } }] }
      - { eval_time: 15m, alertname: IndexerStoreUnstable, exp_alerts: [] }
  - interval: 5m
    name: contention that rises, beside some that stays
    input_series:
      - { series: 'indexer_lock_skipped_total{indexer="price",reason="held",instance="web1"}', values: '0+1x300 310+10x40' }
      - { series: 'indexer_lock_skipped_total{indexer="stock",reason="held",instance="web1"}', values: '0+3x340' }
    alert_rule_test:
      - { eval_time: 25h, alertname: IndexerContentionRising, exp_alerts: [] }
      - { eval_time: 27h, alertname: IndexerContentionRising, exp_alerts: [{ exp_labels: { severity: info, indexer: price }, exp_annotations: { summary: "price is skipped twice as often as yesterday", description: "For recommendations: indexer-coordinator contention price" } }] }
  - interval: 1m
    name: the first incident on a second node fires
    input_series:
      - { series: 'indexer_lock_lost_total{cause="taken",indexer="price",instance="web1"}', values: '1x200' }
      - { series: 'indexer_lock_lost_total{cause="taken",indexer="price",instance="web2"}', values: '_x150 1x50' }
      - { series: 'indexer_lock_skipped_total{reason="given-up",indexer="price",instance="web1"}', values: '1x200' }
      - { series: 'indexer_lock_skipped_total{reason="given-up",indexer="price",instance="web2"}', values: '_x150 1x50' }
      - { series: 'indexer_run_seconds_count{outcome="failed",indexer="price",instance="web1"}', values: '1x200' }
      - { series: 'indexer_run_seconds_count{outcome="failed",indexer="price",instance="web2"}', values: '_x150 1x50' }
    promql_expr_test:
      - expr: count(ALERTS{alertname=~"IndexerLockLost|IndexerGivenUp|IndexerFailing",alertstate="firing"}) or vector(0)
        eval_time: 145m
        exp_samples: [{ labels: '{}', value: 0 }]
      - expr: count(ALERTS{alertname=~"IndexerLockLost|IndexerGivenUp|IndexerFailing",alertstate="firing"}) or vector(0)
        eval_time: 155m
        exp_samples: [{ labels: '{}', value: 3 }]
  - interval: 1m
    name: counters that appear at 0 fire nothing until their first increment
    input_series:
      - { series: 'indexer_lock_lost_total{cause="taken",indexer="price",instance="web1"}', values: '_x5 0x34 1x20' }
      - { series: 'indexer_lock_skipped_total{reason="given-up",indexer="price",instance="web1"}', values: '_x5 0x34 1x20' }
      - { series: 'indexer_run_seconds_count{outcome="failed",indexer="price",instance="web1"}', values: '_x5 0x34 1x20' }
      - { series: 'indexer_run_seconds_count{outcome="succeeded",indexer="price",instance="web1"}', values: '_x5 0x55' }
      - { series: 'indexer_run_seconds_sum{outcome="succeeded",indexer="price",instance="web1"}', values: '_x5 0x55' }
      - { series: 'indexer_lock_held_seconds{indexer="price",instance="web1"}', values: '_x5 0+60x34 0x20' }
      - { series: 'indexer_store_up{store="redis",instance="web1"}', values: '1x60' }
    promql_expr_test:
      - expr: count(ALERTS) or vector(0)
        eval_time: 10m
        exp_samples: [{ labels: '{}', value: 0 }]
      - expr: count(ALERTS) or vector(0)
        eval_time: 39m
        exp_samples: [{ labels: '{}', value: 0 }]
      - expr: count(ALERTS{alertname=~"IndexerLockLost|IndexerGivenUp|IndexerFailing",alertstate="firing"})
        eval_time: 42m
        exp_samples: [{ labels: '{}', value: 3 }]
  - interval: 1m
    name: the death of the last node fires
    input_series:
      - { series: 'up{job="indexer-coordinator",instance="web1"}', values: '1x10 0x30' }
      - { series: 'up{job="indexer-coordinator",instance="web2"}', values: '1x20 0x20' }
      - { series: 'indexer_store_up{store="redis",instance="web2"}', values: '1x20 stale' }
    promql_expr_test:
      - expr: count(ALERTS{alertname="IndexerNoNodes",alertstate="firing"}) or vector(0)
        eval_time: 19m
        exp_samples: [{ labels: '{}', value: 0 }]
      - expr: count(ALERTS{alertname="IndexerNoNodes",alertstate="firing"}) or vector(0)
        eval_time: 25m
        exp_samples: [{ labels: '{}', value: 1 }]
  - interval: 1m
    name: a lasting problem fires once for the fleet, and a rolling reload does not
    input_series:
      - { series: 'indexer_problems{kind="config-mismatch",instance="web1"}', values: '1x5 0x30' }
      - { series: 'indexer_problems{kind="overdue",instance="web1"}', values: '0x10 1x30' }
      - { series: 'indexer_problems{kind="overdue",instance="web2"}', values: '0x10 1x30' }
    promql_expr_test:
      - expr: count(ALERTS{alertname="IndexerProblem",alertstate="firing"}) or vector(0)
        eval_time: 5m
        exp_samples: [{ labels: '{}', value: 0 }]
      - expr: count(ALERTS{alertname="IndexerProblem",alertstate="firing"}) or vector(0)
        eval_time: 25m
        exp_samples: [{ labels: '{}', value: 1 }]
  - interval: 5m
    name: a disabled job needs no success until a day after it is enabled
    input_series:
      - { series: 'indexer_disabled{indexer="price",instance="web1"}', values: '1x24 0x320' }
      - { series: 'indexer_disabled{indexer="stock",instance="web1"}', values: '1x24 0x320' }
      - { series: 'indexer_last_success_timestamp_seconds{indexer="price",instance="web1"}', values: '-90000x340' }
      - { series: 'indexer_run_seconds_count{indexer="stock",outcome="failed",instance="web1"}', values: '1x340' }
    promql_expr_test:
      - expr: count(ALERTS{alertname=~"IndexerNoSuccess|IndexerNeverSucceeded",alertstate="firing"}) or vector(0)
        eval_time: 1h
        exp_samples: [{ labels: '{}', value: 0 }]
      - expr: count(ALERTS{alertname=~"IndexerNoSuccess|IndexerNeverSucceeded",alertstate="firing"}) or vector(0)
        eval_time: 25h
        exp_samples: [{ labels: '{}', value: 0 }]
      - expr: count(ALERTS{alertname=~"IndexerNoSuccess|IndexerNeverSucceeded",alertstate="firing"}) or vector(0)
        eval_time: 27h
        exp_samples: [{ labels: '{}', value: 2 }]
  - interval: 1m
    name: a failed scrape of web1 and a gap in the scrapes of web2 repeat no old event
    input_series:
      - { series: 'up{job="indexer-coordinator",instance="web1"}', values: '1x99 0 1x100' }
      - { series: 'process_uptime_seconds{instance="web1"}', values: '0+60x99 stale 6060+60x100' }
      - { series: 'indexer_lock_lost_total{cause="taken",indexer="price",instance="web1"}', values: '1x99 stale 1x100' }
      - { series: 'indexer_lock_skipped_total{reason="given-up",indexer="price",instance="web1"}', values: '1x99 stale 1x100' }
      - { series: 'indexer_run_seconds_count{outcome="failed",indexer="price",instance="web1"}', values: '1x99 stale 1x100' }
      - { series: 'up{job="indexer-coordinator",instance="web2"}', values: '1x90 _x10 1x100' }
      - { series: 'process_uptime_seconds{instance="web2"}', values: '0+60x90 _x10 6060+60x100' }
      - { series: 'indexer_lock_lost_total{cause="taken",indexer="stock",instance="web2"}', values: '1x90 _x10 1x100' }
      - { series: 'indexer_lock_skipped_total{reason="given-up",indexer="stock",instance="web2"}', values: '1x90 _x10 1x100' }
      - { series: 'indexer_run_seconds_count{outcome="failed",indexer="stock",instance="web2"}', values: '1x90 _x10 1x100' }
    promql_expr_test:
      - expr: count(count_over_time(ALERTS{alertname=~"IndexerLockLost|IndexerGivenUp|IndexerFailing"}[2h])) or vector(0)
        eval_time: 200m
        exp_samples: [{ labels: '{}', value: 0 }]
  - interval: 1m
    name: a first event fires on a node that has just started, and on an old one
    input_series:
      - { series: 'up{job="indexer-coordinator",instance="web1"}', values: '0x99 1x20' }
      - { series: 'process_uptime_seconds{instance="web1"}', values: '_x100 30+60x20' }
      - { series: 'indexer_lock_skipped_total{reason="given-up",indexer="price",instance="web1"}', values: '_x100 1x20' }
      - { series: 'up{job="indexer-coordinator",instance="web2"}', values: '1x120' }
      - { series: 'process_uptime_seconds{instance="web2"}', values: '0+60x120' }
      - { series: 'indexer_lock_skipped_total{reason="given-up",indexer="stock",instance="web2"}', values: '_x100 1x20' }
    promql_expr_test:
      - expr: count(ALERTS{alertname="IndexerGivenUp"})
        eval_time: 105m
        exp_samples: [{ labels: '{}', value: 2 }]
  - interval: 1m
    name: a failed scrape of the only node does not make the job fail
    input_series:
      - { series: 'indexer_run_seconds_count{outcome="failed",indexer="price",instance="web1"}', values: '0x70 1x18 stale 1x9' }
      - { series: 'indexer_last_success_timestamp_seconds{indexer="price",instance="web1"}', values: '0+60x89 stale 5460+60x9' }
    promql_expr_test:
      - expr: count(count_over_time(ALERTS{alertname="IndexerFailing"}[30m])) or vector(0)
        eval_time: 100m
        exp_samples: [{ labels: '{}', value: 0 }]
