-- Marks the data of a server that syncs every write to disk. Finding the marker after a restart shows that the data
-- was loaded again.
-- KEYS: the marker. ARGV: the server's uptime in ms.
-- Returns {the time since which the data is complete, in ms since 1970; the time now}.
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local since = tonumber(redis.call('GET', KEYS[1]))
if not since then
  since = now - ARGV[1]
  redis.call('SET', KEYS[1], string.format('%.0f', since))
end
return {since, now}
