CREATE TABLE IF NOT EXISTS `indexer_lock` (
  name VARCHAR(640) NOT NULL,
  owner VARCHAR(255) NOT NULL DEFAULT '',
  expires_at BIGINT NOT NULL DEFAULT 0,
  session BIGINT NOT NULL DEFAULT 0,
  fence BIGINT NOT NULL DEFAULT 0,
  revision BIGINT NOT NULL DEFAULT 0,
  run_fence BIGINT NOT NULL DEFAULT 0,
  run_owner VARCHAR(255) NOT NULL DEFAULT '',
  trigger_id VARCHAR(255) NOT NULL DEFAULT '',
  source VARCHAR(255) NOT NULL DEFAULT '',
  attempt INT NOT NULL DEFAULT 0,
  abandoned INT NOT NULL DEFAULT 0,
  started_at BIGINT NOT NULL DEFAULT 0,
  outcome VARCHAR(32) NOT NULL DEFAULT '',
  ended_at BIGINT NOT NULL DEFAULT 0,
  run_held TINYINT NOT NULL DEFAULT 0,
  paused_until BIGINT NOT NULL DEFAULT 0,
  paused_by VARCHAR(255) NOT NULL DEFAULT '',
  paused_reason VARCHAR(255) NOT NULL DEFAULT '',
  paused_since BIGINT NOT NULL DEFAULT 0,
  pending_mark VARCHAR(255) NOT NULL DEFAULT '',
  pending_fence BIGINT NOT NULL DEFAULT 0,
  pending_at BIGINT NOT NULL DEFAULT 0,
  pending_source VARCHAR(255) NOT NULL DEFAULT '',
  pending_trigger_id VARCHAR(255) NOT NULL DEFAULT '',
  waits_for TEXT NULL,
  waits_from BIGINT NOT NULL DEFAULT 0,
  looked_at BIGINT NOT NULL DEFAULT 0,
  PRIMARY KEY (name)
) ENGINE = InnoDB DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin ROW_FORMAT = DYNAMIC;

CREATE TABLE IF NOT EXISTS `indexer_lock_done` (
  name VARCHAR(640) NOT NULL,
  trigger_hash CHAR(64) NOT NULL,
  done_until BIGINT NOT NULL,
  PRIMARY KEY (name, trigger_hash),
  KEY (done_until)
) ENGINE = InnoDB DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin ROW_FORMAT = DYNAMIC;
INSERT INTO indexer_lock VALUES
('indexer_lock:failed', '', '0', '5', '<now-3232761us>', '8', '<now-3232761us>', 'web1:15016:bpqn2a51abcnj2ed', 'second', 'http', '1', '0', '<now-3222336us>', 'failed', '<now-3068568us>', '1', '0', '', '', '0', '', '0', '0', '', '', NULL, '0', '0'),
('indexer_lock:group.catalog', '', '0', '5', '<now-3510977us>', '4', '<now-3510977us>', 'web1:15016:oc2932r4tf2bd6lc', 'first', 'http', '1', '0', '<now-3500856us>', 'interrupted', '<now-140213us>', '1', '0', '', '', '0', '', '0', '0', '', '', NULL, '0', '0'),
('indexer_lock:interrupted', '', '0', '5', '<now-3510977us>', '4', '<now-3510977us>', 'web1:15016:oc2932r4tf2bd6lc', 'first', 'http', '1', '0', '<now-3500856us>', 'interrupted', '<now-140213us>', '1', '0', '', '', '0', '', '0', '0', '', '', NULL, '0', '0'),
('indexer_lock:paused', '', '0', '0', '0', '1', '0', '', '', '', '0', '0', '0', '', '0', '0', '<now+86397078792us>', 'http:127.0.0.1', 'deploy', '<now-2937000us>', '', '0', '0', '', '', NULL, '0', '0'),
('indexer_lock:queued', '', '0', '5', '<now-3597005us>', '4', '<now-3597005us>', 'web1:15016:9phif639k88jgo8a', 'first', 'http', '1', '0', '<now-3583818us>', 'interrupted', '<now-147452us>', '1', '0', '', '', '0', '', '0', '0', '', '', NULL, '0', '0'),
('indexer_lock:succeeded', '', '0', '5', '<now-3444136us>', '8', '<now-3444136us>', 'web1:15016:m84e3skm12pjdg84', 'second', 'http', '1', '0', '<now-3437121us>', 'succeeded', '<now-3273215us>', '1', '0', '', '', '0', '', '0', '0', '', '', NULL, '0', '0');
INSERT INTO indexer_lock_done VALUES
('indexer_lock:succeeded', 'a7937b64b8caa58f03721bb6bacf5c78cb235febe0e70b1b84cd99541461a08e', '<now+86396041748us>'),
('indexer_lock:failed', 'a7937b64b8caa58f03721bb6bacf5c78cb235febe0e70b1b84cd99541461a08e', '<now+86396309157us>'),
('indexer_lock:succeeded', '16367aacb67a4a017c8da8ab95682ccb390863780f7114dda0a0e0c55644c7c4', '<now+86396726785us>'),
('indexer_lock:failed', '16367aacb67a4a017c8da8ab95682ccb390863780f7114dda0a0e0c55644c7c4', '<now+86396931432us>');
