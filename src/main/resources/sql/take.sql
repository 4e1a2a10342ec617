-- Takes the locks or keeps them, if the ledger is as seen and every lock is free or the token's.
-- Values: the names, first name, ledger as seen, token, number of names; first name, ledger to be, token, ttl in µs,
-- the values of {stamp}, the names.
UPDATE {table} AS l JOIN (
  SELECT COUNT(*) AS fit FROM {table}
  WHERE name IN ({names}) AND (name <> ? OR ledger = ?) AND (owner = ? OR owner = '' OR {expired})
  FOR UPDATE) AS seen ON seen.fit = ?
SET l.ledger = IF(l.name = ?, ?, l.ledger), l.owner = ?, l.expires_at = {now} + ?,
  l.writes = {stamp} + {next_write} -- or nothing would count as changed where all stays as it is
WHERE l.name IN ({names})
