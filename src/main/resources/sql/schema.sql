-- The table of the MySQL lock store. Times are microseconds since 1970 by the server's clock.
-- A node creates it if its user has the CREATE privilege. Otherwise, run this file once and grant that user SELECT,
-- INSERT and UPDATE on the table, and DELETE so that expired rows can be removed.
-- The name must match mysql.table. Columns are VARBINARY because text comparisons ignore case and trailing spaces.
CREATE TABLE IF NOT EXISTS `indexer_lock` (
  name VARBINARY(640) NOT NULL COMMENT 'namespace + lock.keyPrefix + job',
  owner VARBINARY(255) NOT NULL DEFAULT '' COMMENT 'the holder as node:pid:run, or empty if the lock is free',
  expires_at BIGINT NOT NULL DEFAULT 0 COMMENT 'when the lock expires unless it is renewed',
  ledger VARBINARY(16000) NOT NULL DEFAULT '' COMMENT 'the state of the job, as JSON',
  writes BIGINT NOT NULL DEFAULT 0 COMMENT 'changes with every write, and encodes whether the run relies on Redis',
  PRIMARY KEY (name)
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC
