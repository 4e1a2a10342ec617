-- Reads many locks with their ledgers.
-- KEYS: two for each name: its ledger and its lock; then the leases.
-- Returns, for each name, what store.lua returns for a read: {0, clock in µs, ledger, owner, ms left (-1: no end)}.
-- include read-ledger.lua
-- include read-owner.lua
-- include leases.lua
local time = redis.call('TIME')
local now = time[1] .. ('00000' .. time[2]):sub(-6)

local views = {}
for i = 1, #KEYS - 1, 2 do
  local book, lock = KEYS[i], KEYS[i + 1]
  local ledger, owner = read_ledger(book), read_owner(lock)
  local evicted
  if owner == '' then owner, evicted = read_evicted(KEYS[#KEYS], lock, math.floor(now / 1000)) end
  views[#views + 1] = {0, now, ledger, owner, owner == '' and 0 or evicted or redis.call('PTTL', lock)}
end
return views
