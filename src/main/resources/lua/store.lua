-- The whole Redis side of the locks: it compares and remembers, and decides nothing.
-- KEYS: the indexer's book, its lock, the locks that are held with it, the leases; for a write then the history, the job's results and, where programs have chosen a name, the
--   sorted set of what is held
-- ARGV: how many locks; for a write then: the ledger as seen, the ledger to be, token, owner to be ('': nobody), ttl in ms, for how many seconds the
--   ledger is kept; with an event then its name, whether it needs a published lock-won ('1'), channel, text, most entries of the history, ms to keep them,
--   the run's fencing token, its entry in the results, and its owner token
-- Answers {applied, clock in µs, ledger, owner, ms left (-1: no end), owner, ms left, ...}; a write that has taken or freed all of them: {1, clock}.
-- include trim.lua
-- include add-to-record.lua
-- include tell.lua
-- include read-ledger.lua
-- include read-owner.lua
-- include leases.lua
local call, book, locks = redis.call, KEYS[1], tonumber(ARGV[1])
local time = call('TIME')
local now = time[1] .. ('00000' .. time[2]):sub(-6)

local here, strange = read_ledger(book, ARGV[2])
local leases, now_ms = KEYS[locks + 2], math.floor(now / 1000)

local held, evicted, ours = {}, {}, true
for i = 1, locks do
  held[i] = read_owner(KEYS[i + 1])
  if held[i] == '' then held[i], evicted[i] = read_evicted(leases, KEYS[i + 1], now_ms) end
  ours = ours and (held[i] == '' or held[i] == ARGV[4])
end

local applied = 0
if #ARGV > 1 and here == ARGV[2] and (ours or ARGV[5] ~= ARGV[4]) then
  local next, token, owner, ttl = ARGV[3], ARGV[4], ARGV[5], ARGV[6]
  applied = 1
  -- First, because a server without memory refuses it: then nothing has changed.
  if strange then call('DEL', book) end
  if next ~= here then call('HSET', book, 'ledger', next) end
  -- INFO is too slow for every lock cycle, so evictions are counted only from the first renewal on.
  local lease = owner == token and lease_text(token, now_ms + ttl, held[1] == token and count_evictions(), book)
  for i = 1, locks do
    local lock = KEYS[i + 1]
    if lease then
      call('SET', lock, token, 'PX', ttl)
      call('HSET', leases, lock, lease)
    elseif held[i] == token and owner == '' then
      call('DEL', lock)
      call('HDEL', leases, lock)
      held[i] = owner
    elseif held[i] == token then
      local left = evicted[i] or call('PTTL', lock)
      if evicted[i] then call('SET', lock, owner, 'PX', left) else call('SET', lock, owner, 'KEEPTTL') end
      call('HSET', leases, lock, lease_text(owner, now_ms + left, count_evictions(), book))
      held[i] = owner
    elseif owner == '' and held[i] ~= '' and read_lease(leases, lock) == token then
      call('HDEL', leases, lock) -- another program took the lock while it was evicted
    end
  end
  if #ARGV > 7 then tell(book, KEYS[locks + 3], KEYS[locks + 4], ARGV[16], unpack(ARGV, 8, 15)) end
  call('EXPIRE', book, ARGV[7])
  local all = KEYS[locks + 5]
  if all and owner == token then
    call('ZREMRANGEBYSCORE', all, '-inf', time[1])
    for i = 1, locks do call('ZADD', all, time[1] + math.ceil(ttl / 1000), KEYS[i + 1]) end
    call('EXPIRE', all, ARGV[7])
  elseif all and owner == '' then
    for i = 1, locks do call('ZREM', all, KEYS[i + 1]) end
  end
  if ours and (owner == token or owner == '') then return {1, now} end
  here = next
end
local view = {applied, now, here}
for i = 1, locks do
  view[#view + 1] = held[i]
  view[#view + 1] = held[i] == '' and 0 or evicted[i] or call('PTTL', KEYS[i + 1])
end
return view
