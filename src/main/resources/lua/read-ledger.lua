-- Returns a job's ledger, and whether the key must be deleted before a write.
-- A key of another type, or a text longer than any ledger, yields a placeholder that nodes report as corrupt.
local function read_ledger(book)
  local ledger = redis.pcall('HGET', book, 'ledger') or ''
  if type(ledger) == 'table' or #ledger > 16000 then return '(not a ledger)', true end
  return ledger, false
end
