-- Reads a job's record.
-- KEYS: the marker, the job's ledger, its results, its dropped runs
-- ARGV: text that an entry must contain
-- Returns: the latest time at which results may have been lost, in ms since 1970, then the results and the dropped
--   runs, each as {entry, score, entry, score, ...} with the oldest first
-- include completeness.lua
local function matching(key)
  local all, found = redis.call('ZRANGE', key, 0, -1, 'WITHSCORES'), {}
  for i = 1, #all, 2 do
    if all[i]:find(ARGV[1], 1, true) then
      found[#found + 1] = all[i]
      found[#found + 1] = all[i + 1]
    end
  end
  return found
end

-- The time of the job's last event that 1.2.0 has published, at the latest. See tell.lua.
local function last_unrecorded(book)
  local told = redis.pcall('HGET', book, 'told')
  if type(told) ~= 'string' or told:find('^[^+]') then return now end
  return tonumber(redis.call('HGET', book, 'unrecorded')) or -1
end

local marker = read_marker(KEYS[1])
local lost = marker.fields.created and lost_until(marker, {}) or now
return {math.max(lost, last_unrecorded(KEYS[2])), matching(KEYS[3]), matching(KEYS[4])}
