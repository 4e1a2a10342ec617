-- Removes the rows of names that programs have chosen and nobody holds: nothing else ever would. Later than any write that is repeated.
-- Values: what all such names begin with, what stands behind them all.
DELETE FROM {table} WHERE name > ? AND name < ? AND expires_at < {now} - 20000000 AND (owner = '' OR {expired})
