-- Stores a ledger that includes the pause of a :paused key, unless the ledger has changed since it was read.
-- KEYS: the hash with the job's ledger
-- ARGV: the ledger as read, the new ledger, the expiry of the :paused key, seconds to keep the hash
-- include read-ledger.lua
local ledger, unusable = read_ledger(KEYS[1])
if ledger ~= ARGV[1] then return 0 end
if unusable then redis.call('DEL', KEYS[1]) end
redis.call('HSET', KEYS[1], 'ledger', ARGV[2], 'pauseKey', ARGV[3])
redis.call('EXPIRE', KEYS[1], ARGV[4])
return 1
