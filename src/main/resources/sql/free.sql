-- Gives the token's locks to nobody, or to another owner with the time they have, if the ledger is as seen.
-- Values: first name, ledger as seen; first name, ledger to be, token, owner to be, the names.
UPDATE {table} AS l JOIN (
  SELECT COUNT(*) AS fit FROM {table} WHERE name = ? AND ledger = ? FOR UPDATE) AS seen ON seen.fit = 1
SET l.ledger = IF(l.name = ?, ?, l.ledger), l.owner = IF(l.owner = ?, ?, l.owner), l.writes = writes - writes MOD 1000 + {next_write}
WHERE l.name IN ({names})
