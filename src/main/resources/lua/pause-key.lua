-- Reads the jobs' :paused keys, and changes nothing.
-- KEYS: two for each job: its ledger and its :paused key.
-- Returns {the job's index, clock in µs, ledger, value, expiry in ms (0: no key), noted expiry} for each job that has
--   such a key or has had one. The expiry identifies a key, and copy-pause-key.lua notes it next to the ledger.
-- include read-ledger.lua
local YEAR_2100, LONGEST_VALUE = 4102444800000, 2000
local time = redis.call('TIME')
local now = time[1] .. ('00000' .. time[2]):sub(-6)

local found = {}
for i = 1, #KEYS, 2 do
  local hash, key = KEYS[i], KEYS[i + 1]
  local value, expiry = redis.pcall('GET', key), 0
  if type(value) == 'string' then
    local left = redis.call('PTTL', key)
    expiry = left < 0 and YEAR_2100 or math.min(math.floor(now / 1000) + left, YEAR_2100)
  else
    value = ''
  end
  local noted = tonumber((redis.pcall('HGET', hash, 'pauseKey'))) or 0
  if expiry > 0 or noted > 0 then
    found[#found + 1] = {(i - 1) / 2, now, (read_ledger(hash)), value:sub(1, LONGEST_VALUE), expiry, noted}
  end
end
return found
