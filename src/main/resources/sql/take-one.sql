-- What take.sql does, for one lock alone: at half the price, and most indexers are in no group.
-- Values: ledger to be, token, ttl in µs, the values of {stamp}, name, ledger as seen, token.
UPDATE {table} SET ledger = ?, owner = ?, expires_at = {now} + ?, writes = {stamp} + {next_write}
WHERE name = ? AND ledger = ? AND (owner = ? OR owner = '' OR {expired})
