-- Whether a text is well-formed UTF-8 (RFC 3629).
local function is_utf8(text)
  if text:find('^[\1-\127]*$') then return true end
  local more = '[\128-\191]'
  for _, sequence in ipairs({
    '[\194-\223]' .. more,
    '\224[\160-\191]' .. more,
    '\237[\128-\159]' .. more,
    '[\225-\236\238\239]' .. more .. more,
    '\240[\144-\191]' .. more .. more,
    '\244[\128-\143]' .. more .. more,
    '[\241-\243]' .. more .. more .. more,
  }) do
    text = text:gsub(sequence, '.')
  end
  return not text:find('[\128-\255]')
end

-- Returns a job's ledger, and whether the key must be deleted before a write.
-- A key of another type, or a text longer than any ledger, yields a placeholder that nodes report as corrupt.
local function read_ledger(book, expected)
  local ledger = redis.pcall('HGET', book, 'ledger') or ''
  if type(ledger) == 'table' or #ledger > 16000 then return '(not a ledger)', true end
  -- A node could not send invalid UTF-8 back for comparison, so no write would ever be applied.
  if ledger ~= expected and not is_utf8(ledger) then ledger = ledger:gsub('[\128-\255]', '?') end
  return ledger, false
end
