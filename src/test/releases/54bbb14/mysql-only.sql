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
('indexer_lock:failed', '', '0', '8', '<now-532000us>', '8', '<now-532000us>', 'web1:15575:d2ugjeu0c3s5bu83', 'second', 'http', '1', '0', '<now-525063us>', 'failed', '<now-404755us>', '1', '0', '', '', '0', '', '0', '0', '', '', NULL, '0', '0'),
('indexer_lock:group.catalog', '', '0', '8', '<now-782124us>', '4', '<now-782124us>', 'web1:15575:73saucsvjspr9o4a', 'first', 'http', '1', '0', '<now-769660us>', 'interrupted', '<now-108001us>', '1', '0', '', '', '0', '', '0', '0', '', '', NULL, '0', '0'),
('indexer_lock:interrupted', '', '0', '8', '<now-782124us>', '4', '<now-782124us>', 'web1:15575:73saucsvjspr9o4a', 'first', 'http', '1', '0', '<now-769660us>', 'interrupted', '<now-108001us>', '1', '0', '', '', '0', '', '0', '0', '', '', NULL, '0', '0'),
('indexer_lock:paused', '', '0', '0', '0', '1', '0', '', '', '', '0', '0', '0', '', '0', '0', '<now+86399696314us>', 'http:127.0.0.1', 'deploy', '<now-314000us>', '', '0', '0', '', '', NULL, '0', '0'),
('indexer_lock:queued', '', '0', '8', '<now-823250us>', '5', '<now-823250us>', 'web1:15575:406lj0vrij0bcubr', 'first', 'http', '1', '0', '<now-817387us>', 'interrupted', '<now-120635us>', '1', '0', '', '', '0', 'web1:15575:k00easqskpp63mcj', '<now-823249us>', '<now-370208us>', 'http', 'second', NULL, '<now-370208us>', '<now-357529us>'),
('indexer_lock:succeeded', '', '0', '8', '<now-727855us>', '8', '<now-727855us>', 'web1:15575:9ffdi2r4d7o7g3lv', 'second', 'http', '1', '0', '<now-718322us>', 'succeeded', '<now-567758us>', '1', '0', '', '', '0', '', '0', '0', '', '', NULL, '0', '0');
INSERT INTO indexer_lock_done VALUES
('indexer_lock:succeeded', 'a7937b64b8caa58f03721bb6bacf5c78cb235febe0e70b1b84cd99541461a08e', '<now+86398949443us>'),
('indexer_lock:failed', 'a7937b64b8caa58f03721bb6bacf5c78cb235febe0e70b1b84cd99541461a08e', '<now+86399136043us>'),
('indexer_lock:succeeded', '16367aacb67a4a017c8da8ab95682ccb390863780f7114dda0a0e0c55644c7c4', '<now+86399432242us>'),
('indexer_lock:failed', '16367aacb67a4a017c8da8ab95682ccb390863780f7114dda0a0e0c55644c7c4', '<now+86399595245us>');
