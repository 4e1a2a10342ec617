-- Releases one lock that the token holds, if the ledger is as seen. Unlike free.sql, it leaves nothing to read back.
-- Values: new ledger, name, expected ledger, token.
UPDATE {table} SET ledger = ?, owner = '', writes = writes + 1 WHERE name = ? AND ledger = ? AND owner = ?
