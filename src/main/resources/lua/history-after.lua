-- Reads the same time window from several streams, starting at a given millisecond.
-- KEYS: the marker, then the streams
-- ARGV: the first millisecond ('': now), the preferred number of entries per stream, the longest event in bytes,
--   the length at which streams are trimmed
-- Returns {first ms, last ms, 1 if newer entries remain, the latest time at which events may be missing, then per
-- stream {has older entries, entries}}, with the newest entry first.
-- include completeness.lua
local streams, position = {unpack(KEYS, 2)}, tonumber(ARGV[1])
local limit, longest, capacity = tonumber(ARGV[2]), tonumber(ARGV[3]), tonumber(ARGV[4])

local function millis(entry) return tonumber(entry[1]:match('^%d+')) end
local function range(stream, to, from, ...)
  return redis.call('XREVRANGE', stream, digits(to), digits(from), ...)
end

local newest = now
for _, stream in ipairs(streams) do
  local last = redis.call('XREVRANGE', stream, '+', '-', 'COUNT', 1)[1]
  if last then newest = math.max(newest, millis(last)) end
end
local from, to = math.min(position or newest, newest), newest

-- The documented ACL has no XRANGE, so the oldest entries are found by halving the window until they fit.
for _, stream in ipairs(streams) do
  while to > from do
    local surplus = range(stream, to, from, 'COUNT', limit + 1)[limit + 1]
    if not surplus then break end
    to = math.floor((from + millis(surplus)) / 2)
  end
end

local lost = lost_until(read_marker(KEYS[1]), streams, from, capacity, position)
local reply = {from, to, to < newest and 1 or 0, lost}
for _, stream in ipairs(streams) do
  local entries = range(stream, to, from)
  for _, entry in ipairs(entries) do
    local text = entry[2][2]
    entry[2] = #text <= longest and text or ''
  end
  reply[#reply + 1] = {has_entry_before(stream, from + 1) and 1 or 0, entries}
end
return reply
