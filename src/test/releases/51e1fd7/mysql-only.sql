CREATE TABLE IF NOT EXISTS `indexer_lock` (
  name VARBINARY(640) NOT NULL,
  owner VARBINARY(255) NOT NULL DEFAULT '',
  expires_at BIGINT NOT NULL DEFAULT 0,
  ledger VARBINARY(16000) NOT NULL DEFAULT '',
  writes BIGINT NOT NULL DEFAULT 0,
  PRIMARY KEY (name)
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC;
INSERT INTO indexer_lock VALUES
('indexer_lock:failed', '', '<now+59286928us>', '{"fence":<now-717642us>,"run":"web1:16272:kmob26t9aert13b0","last":{"node":"web1","trigger":"second","source":"http","attempt":1,"startedAt":<now-728ms>,"outcome":"failed","endedAt":<now-574ms>,"failures":2,"failingSince":<now-1259ms>,"error":"broken","failingNode":"web1","failingRun":"kmob26t9aert13b0"},"wanted":<now-717642us>,"settled":<now-717642us>,"ids":{"16367aacb67a4a01":<now-717642us>,"a7937b64b8caa58f":<now-1381845us>}}', '4'),
('indexer_lock:group.catalog', '', '<now+58910865us>', '', '3'),
('indexer_lock:interrupted', '', '<now+58910865us>', '{"fence":<now-1116275us>,"run":"web1:16272:369iq6incufcq1ds","last":{"node":"web1","trigger":"first","source":"http","attempt":1,"startedAt":<now-1127ms>,"outcome":"interrupted","endedAt":<now-142ms>},"wanted":<now-1116275us>,"ids":{"16367aacb67a4a01":<now-1116275us>,"a7937b64b8caa58f":<now-1116275us>}}', '3'),
('indexer_lock:paused', '', '0', '{"pause":1,"pausedUntil":<now+86399581578us>,"pausedBy":"http:127.0.0.1","pauseReason":"deploy","pausedSince":<now-419ms>}', '1'),
('indexer_lock:queued', '', '<now+58826672us>', '{"fence":<now-1189467us>,"run":"web1:16272:7f76mlk4c1v99apg","last":{"node":"web1","trigger":"first","source":"http","attempt":1,"startedAt":<now-1200ms>,"outcome":"interrupted","endedAt":<now-144ms>},"wanted":<now-521753us>,"next":{"trigger":"second","source":"http","at":<now-532ms>},"ids":{"16367aacb67a4a01":<now-521753us>,"a7937b64b8caa58f":<now-1189467us>}}', '3'),
('indexer_lock:succeeded', '', '<now+59003544us>', '{"fence":<now-1010848us>,"run":"web1:16272:1kk28atmhfmv2mdc","last":{"node":"web1","trigger":"second","source":"http","attempt":1,"startedAt":<now-1021ms>,"outcome":"succeeded","endedAt":<now-776ms>},"wanted":<now-1010848us>,"settled":<now-1010848us>,"ids":{"16367aacb67a4a01":<now-1010848us>,"a7937b64b8caa58f":<now-1710978us>}}', '4');
