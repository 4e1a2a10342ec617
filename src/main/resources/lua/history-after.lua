-- Reads the same time window from several streams, starting at a given millisecond.
-- KEYS: the streams
-- ARGV: the first millisecond ('': now), the preferred number of entries per stream, the longest event in bytes,
--   the length at which streams are trimmed
-- Returns {first ms, last ms, 1 if newer entries remain, then per stream {has older entries, is full, entries}},
-- with the newest entry first.
local limit, longest, capacity = tonumber(ARGV[2]), tonumber(ARGV[3]), tonumber(ARGV[4])

local function millis(entry) return tonumber(entry[1]:match('^%d+')) end
local function range(stream, to, from, ...)
  return redis.call('XREVRANGE', stream, string.format('%.0f', to), string.format('%.0f', from), ...)
end

local time = redis.call('TIME')
local newest = time[1] * 1000 + math.floor(time[2] / 1000)
for _, stream in ipairs(KEYS) do
  local last = redis.call('XREVRANGE', stream, '+', '-', 'COUNT', 1)[1]
  if last then newest = math.max(newest, millis(last)) end
end
local from, to = math.min(tonumber(ARGV[1]) or newest, newest), newest

-- The documented ACL has no XRANGE, so the oldest entries are found by halving the window until they fit.
for _, stream in ipairs(KEYS) do
  while to > from do
    local surplus = range(stream, to, from, 'COUNT', limit + 1)[limit + 1]
    if not surplus then break end
    to = math.floor((from + millis(surplus)) / 2)
  end
end

local reply = {from, to, to < newest and 1 or 0}
for _, stream in ipairs(KEYS) do
  local entries = range(stream, to, from)
  for _, entry in ipairs(entries) do
    local text = entry[2][2]
    entry[2] = #text <= longest and text or ''
  end
  local older = #range(stream, from, 0, 'COUNT', 1)
  local full = older == 0 and #entries > 0 and (tonumber((redis.pcall('XLEN', stream))) or 0) >= capacity
  reply[#reply + 1] = {older, full and 1 or 0, entries}
end
return reply
