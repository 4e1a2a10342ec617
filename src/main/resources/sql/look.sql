-- Reads the rows of some locks, and the clock even if there is no row.
-- Values: those of the expression {ledger}; those of the expression {in_use}, which is evaluated once; then the names.
SELECT {now} AS clock, name, IF({expired}, '', LEFT(owner, 200)) AS owner, expires_at, {run_ttl} AS run_ttl,
  {ledger} AS ledger, in_use
FROM (SELECT {in_use} AS in_use) AS always LEFT JOIN {table} ON name IN ({names})
