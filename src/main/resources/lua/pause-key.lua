-- Detects that a job's :paused key was set or deleted since it was last copied into the ledger.
-- The key is identified by its expiry in ms, which copy-pause-key.lua notes next to the ledger.
-- Returns the key's value, its expiry (0: deleted) and the noted expiry, or nil if nothing changed.
local function pause_key_change(book, key, ledger, now_ms)
  local YEAR_2100, ROUNDING_MS, LONGEST_VALUE = 4102444800000, 500, 2000
  local value = redis.pcall('GET', key)
  local expiry = 0
  if type(value) == 'string' then
    local left = redis.call('PTTL', key)
    expiry = left < 0 and YEAR_2100 or math.min(now_ms + left, YEAR_2100)
  elseif ledger:find('"pausedUntil"', 1, true) then
    value = ''
  else
    return nil
  end
  local noted = tonumber((redis.pcall('HGET', book, 'pauseKey'))) or 0
  if math.abs(expiry - noted) <= ROUNDING_MS then return nil end
  return value:sub(1, LONGEST_VALUE), expiry, noted
end
