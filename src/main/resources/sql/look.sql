-- What is there; the clock also where nothing is. Values: the names.
SELECT {now} AS clock, name, IF(expires_at > {now}, LEFT(owner, 200), '') AS owner, expires_at - {now} AS left_us, ledger, writes
FROM (SELECT 1) AS always LEFT JOIN {table} ON name IN ({names})
