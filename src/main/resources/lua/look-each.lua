-- Reads many locks with their ledgers, and changes nothing.
-- KEYS: three for each name: its ledger, its :paused key and its lock.
-- Returns, for each name, what store.lua returns for a read: {0, clock in µs, ledger, owner, ms left (-1: no end)}.
-- If the name's :paused key has changed, its entry is only {-1}, and the caller must read it with store.lua.
-- include read-ledger.lua
-- include read-owner.lua
-- include pause-key.lua
local time = redis.call('TIME')
local now = time[1] .. ('00000' .. time[2]):sub(-6)

local views = {}
for i = 1, #KEYS, 3 do
  local book, paused, lock = KEYS[i], KEYS[i + 1], KEYS[i + 2]
  local ledger = read_ledger(book)
  if pause_key_change(book, paused, ledger, math.floor(now / 1000)) then
    views[#views + 1] = {-1}
  else
    local owner = read_owner(lock)
    views[#views + 1] = {0, now, ledger, owner, owner == '' and 0 or redis.call('PTTL', lock)}
  end
end
return views
