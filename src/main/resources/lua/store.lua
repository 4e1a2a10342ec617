-- The whole Redis side of the locks: it compares and remembers, and decides nothing.
-- KEYS: the indexer's book, its lock, the locks that are held with it; for a write then the history and, where programs have chosen a name, the
--   sorted set of what is held
-- ARGV: how many locks; for a write then: the ledger as seen, the ledger to be, token, owner to be ('': nobody), ttl in ms, for how many seconds the
--   ledger is kept; with an event then its name, whether it needs a published lock-won ('1'), channel, text, most entries of the history, ms to keep them,
--   and its run's token
-- Answers {applied, clock in µs, ledger, owner, ms left (-1: no end), owner, ms left, ...}; a write that has taken or freed all of them: {1, clock}.
-- include trim.lua
-- include tell.lua
-- include read-ledger.lua
-- include read-owner.lua
local call, book, locks = redis.call, KEYS[1], tonumber(ARGV[1])
local time = call('TIME')
local now = time[1] .. ('00000' .. time[2]):sub(-6)

local here, strange = read_ledger(book, ARGV[2])

local held, ours = {}, true
for i = 1, locks do
  held[i] = read_owner(KEYS[i + 1])
  ours = ours and (held[i] == '' or held[i] == ARGV[4])
end

local applied = 0
if #ARGV > 1 and here == ARGV[2] and (ours or ARGV[5] ~= ARGV[4]) then
  local next, token, owner, ttl = ARGV[3], ARGV[4], ARGV[5], ARGV[6]
  applied = 1
  -- First, because a server without memory refuses it: then nothing has changed.
  if strange then call('DEL', book) end
  if next ~= here then call('HSET', book, 'ledger', next) end
  for i = 1, locks do
    if owner == token then call('SET', KEYS[i + 1], token, 'PX', ttl)
    elseif held[i] == token then
      if owner == '' then call('DEL', KEYS[i + 1]) else call('SET', KEYS[i + 1], owner, 'KEEPTTL') end
      held[i] = owner
    end
  end
  if #ARGV > 7 then tell(book, KEYS[locks + 2], ARGV[14], ARGV[8], ARGV[9], ARGV[10], ARGV[11], ARGV[12], ARGV[13]) end
  call('EXPIRE', book, ARGV[7])
  local all = KEYS[locks + 3]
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
  view[#view + 1] = held[i] == '' and 0 or call('PTTL', KEYS[i + 1])
end
return view
