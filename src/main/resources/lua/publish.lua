-- Publishes an event, appends it to its stream and, if it is a skip, counts it, in one step.
-- KEYS: stream [, hash of this hour's skip counts [, the job's dropped runs]]
-- ARGV: channel, event as JSON, most entries of the stream, ms to keep them [, the skip's counter, its job's counter
--   [, its entry in the dropped runs, and its time in ms since 1970]]
-- include trim.lua
-- include add-to-record.lua
local MAX_DROPPED_RUNS = 100
local MOST_DETAILS = 1000 -- SkipCounts has this number too.
-- Leaves room for the counters of thousands of jobs, even after an earlier release has stored 5,000 details.
local MOST_FIELDS = 20000
local WEEK = 7 * 24 * 3600

-- First, because it works even when memory is full and everything below is refused.
redis.call('PUBLISH', ARGV[1], ARGV[2])

trim(KEYS[1], ARGV[4], redis.call('XADD', KEYS[1], 'MAXLEN', '~', ARGV[3], '*', 'event', ARGV[2]))

if KEYS[3] then add_to_record(KEYS[3], ARGV[8], ARGV[7], MAX_DROPPED_RUNS) end

if KEYS[2] then
  local function has_room(field, most)
    return redis.call('HEXISTS', KEYS[2], field) == 1 or redis.call('HLEN', KEYS[2]) < most
  end
  local field = 'others'
  if has_room(ARGV[5], MOST_DETAILS) then
    field = ARGV[5]
  elseif has_room(ARGV[6], MOST_FIELDS) then
    field = ARGV[6]
  end
  redis.call('HINCRBY', KEYS[2], field, 1)
  redis.call('EXPIRE', KEYS[2], WEEK)
end
