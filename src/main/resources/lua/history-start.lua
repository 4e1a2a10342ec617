-- Finds the time since which this server can prove that it has kept a stream. A new server looks like an emptied one.
-- KEYS: stream
-- ARGV: the earliest time of interest, in ms since 1970
-- Returns: that time, or the later one since which nothing was lost
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)

local function has_entry_before(millis)
  return millis > 0 and #redis.call('XREVRANGE', KEYS[1], string.format('%.0f', millis - 1), '-', 'COUNT', 1) > 0
end

-- A stream loses its oldest entries first. This bisects, because the documented ACL does not allow XRANGE.
local start = tonumber(ARGV[1])
if start < now and not has_entry_before(start) then
  local low = start
  start = now
  if has_entry_before(now) then
    while start - low > 1 do
      local middle = math.floor((low + start) / 2)
      if has_entry_before(middle) then start = middle else low = middle end
    end
  end
end

-- A snapshot may lack the last entries before a restart. An ACL may block INFO.
local info = redis.pcall('INFO', 'server')
local uptime = type(info) == 'string' and tonumber(info:match('uptime_in_seconds:(%d+)'))
if uptime then
  -- Redis counts in whole seconds, so it started at some point within this one.
  local started = (math.floor((tonumber(info:match('server_time_usec:(%d+)')) or now * 1000) / 1e6) - uptime) * 1000
  if has_entry_before(started) then start = math.max(start, math.min(now, started + 1000)) end
end
return start
