-- Adds an entry to one of the sorted sets of a job's record, and keeps only its newest entries.
-- pcall: the record must never fail the write of a lock or an event.
local RECORD_SECONDS = 400 * 24 * 3600 -- RedisLockStore.LEDGER_RETENTION

local function add_to_record(key, score, entry, capacity) -- luacheck: ignore add_to_record
  redis.pcall('ZADD', key, score, entry)
  -- The documented ACL does not allow ZREMRANGEBYRANK.
  local newest_surplus = redis.pcall('ZRANGE', key, -capacity - 1, -capacity - 1, 'WITHSCORES')[2]
  if newest_surplus then redis.pcall('ZREMRANGEBYSCORE', key, '-inf', newest_surplus) end
  redis.pcall('EXPIRE', key, RECORD_SECONDS)
end
