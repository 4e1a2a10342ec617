-- The names that programs have chosen and hold. Values: what all such names begin with, what stands behind them all.
SELECT name FROM {table} WHERE name > ? AND name < ? AND owner <> '' AND NOT {expired}
