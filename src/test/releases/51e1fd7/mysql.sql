CREATE TABLE IF NOT EXISTS `indexer_lock` (
  name VARBINARY(640) NOT NULL,
  owner VARBINARY(255) NOT NULL DEFAULT '',
  expires_at BIGINT NOT NULL DEFAULT 0,
  ledger VARBINARY(16000) NOT NULL DEFAULT '',
  writes BIGINT NOT NULL DEFAULT 0,
  PRIMARY KEY (name)
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC;
INSERT INTO indexer_lock VALUES
('app_lock:report', '', '<now+59373333us>', '{"fence":<now-637673us>,"run":"web1:15997:4r99e86llca0g0m7","last":{"node":"web1","source":"exec java 14782 of root","attempt":1,"startedAt":<now-638ms>,"outcome":"succeeded","endedAt":<now-608ms>}}', '2'),
('indexer_lock:failed', '', '<now+55924877us>', '{"fence":<now-4079389us>,"run":"web1:15997:70cvhrsblv7vjdrv","last":{"node":"web1","trigger":"second","source":"http","attempt":1,"startedAt":<now-4090ms>,"outcome":"failed","endedAt":<now-3900ms>,"failures":2,"failingSince":<now-4467ms>,"error":"broken","failingNode":"web1","failingRun":"70cvhrsblv7vjdrv"},"wanted":<now-4079389us>,"settled":<now-4079389us>,"ids":{"16367aacb67a4a01":<now-4079389us>,"a7937b64b8caa58f":<now-4603989us>}}', '4'),
('indexer_lock:group.catalog', '', '<now+55676926us>', '', '4'),
('indexer_lock:interrupted', '', '<now+55676926us>', '{"fence":<now-4336406us>,"run":"web1:15997:jpvgjpuu5nj62rq8","last":{"node":"web1","trigger":"first","source":"http","attempt":1,"startedAt":<now-4347ms>,"outcome":"interrupted","endedAt":<now-108ms>},"wanted":<now-4336406us>,"ids":{"16367aacb67a4a01":<now-4336406us>,"3fe9876913bb88f8":<now-4336406us>,"a7937b64b8caa58f":<now-4336406us>}}', '4'),
('indexer_lock:paused', '', '0', '{"pause":1,"pausedUntil":<now+86396296758us>,"pausedBy":"http:127.0.0.1","pauseReason":"deploy","pausedSince":<now-3704ms>}', '1'),
('indexer_lock:queued', '', '<now+55609506us>', '{"fence":<now-4401913us>,"run":"web1:15997:31mqm1ip77p06esj","last":{"node":"web1","trigger":"first","source":"http","attempt":1,"startedAt":<now-4412ms>,"outcome":"interrupted","endedAt":<now-114ms>},"wanted":<now-3832113us>,"next":{"trigger":"second","source":"http","at":<now-3843ms>},"ids":{"16367aacb67a4a01":<now-3832113us>,"a7937b64b8caa58f":<now-4401913us>}}', '3'),
('indexer_lock:succeeded', '', '<now+55718256us>', '{"fence":<now-4276321us>,"run":"web1:15997:hv9olhf792bmlkmn","last":{"node":"web1","trigger":"second","source":"http","attempt":1,"startedAt":<now-4287ms>,"outcome":"succeeded","endedAt":<now-4137ms>},"wanted":<now-4276321us>,"settled":<now-4276321us>,"pause":1,"ids":{"16367aacb67a4a01":<now-4276321us>,"a7937b64b8caa58f":<now-4940743us>}}', '5');
