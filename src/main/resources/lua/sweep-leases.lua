-- Removes the records of expired locks, which remain if a holder has died and its lock is never read again.
-- KEYS: the hash that leases.lua describes.
local now_ms = redis.call('TIME')[1] * 1000
local fields = redis.call('HGETALL', KEYS[1])
for i = 1, #fields, 2 do
  local ends = tonumber(fields[i + 1]:match('\n(%d+)\n') or '') or 0
  if ends < now_ms then redis.call('HDEL', KEYS[1], fields[i]) end
end
return 1
