-- Tests whether the server accepts lock writes, and creates the marker of the data's age if a flush has removed it.
-- KEYS: a lock and a ledger that do not exist; the history, only so that a sharded server rejects this script as it does
--   store.lua; the marker
-- ARGV: '1' to use every command of a lease renewal.
-- include read-marker.lua
-- With XX nothing is written, logged or replicated, but the server refuses it whenever it would refuse a write.
redis.call('SET', KEYS[1], 'probe', 'XX', 'PX', 1)
if not redis.pcall('GET', KEYS[4]) then read_marker(KEYS[4]) end
if ARGV[1] == '1' then
  redis.call('TIME')
  redis.call('GET', KEYS[1])
  redis.call('PTTL', KEYS[1])
  redis.call('HGET', KEYS[2], 'ledger')
  redis.call('EXPIRE', KEYS[2], 1)
  redis.call('HSET', KEYS[2], 'ledger', 'probe')
  redis.call('DEL', KEYS[2])
end
return 1
