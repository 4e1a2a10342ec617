-- Decides whether the history may lack events. Every reader of the history uses this rule, and no other.
-- The evidence is in the marker, a hash that the first node creates:
--   created       when the history began
--   server        the run id of the server that last used the marker
--   lost          the latest time at which events may have been lost
--   first:STREAM  the time of the stream's first entry. While that entry remains, nothing was trimmed.
--   node:NAME     "TIME PROCESS", the last report of a node that has not stopped cleanly
-- Times are in ms since 1970, by this server's clock.
local SILENCE_MS = 35000 -- Membership.GONE_AFTER
local UNKNOWN_START = -1

local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)

-- A number of this size loses digits in Lua's own conversion.
local function digits(number) return string.format('%.0f', number) end

local function has_entry_before(stream, millis)
  return millis > 0 and #redis.call('XREVRANGE', stream, digits(millis - 1), '-', 'COUNT', 1) > 0
end

-- The time of a stream's oldest entry, or nil. This searches, because the documented ACL does not allow XRANGE.
-- A probe before the oldest entry makes Redis scan the whole stream, so it steps down from above instead of bisecting.
local function oldest_entry(stream)
  local newest = redis.call('XREVRANGE', stream, '+', '-', 'COUNT', 1)[1]
  if not newest then return nil end
  local low, high = 0, math.min(tonumber(newest[1]:match('^%d+')), 2 ^ 52) + 1
  while high - low > 1 do
    local step = math.ceil((high - low) / 256)
    while high - step > low and has_entry_before(stream, high - step) do high = high - step end
    low = math.max(low, high - step)
  end
  return low
end

-- The server's run id, and the time by which it had started. An ACL may block INFO.
local function server_run()
  local info = redis.pcall('INFO', 'server')
  local uptime = type(info) == 'string' and tonumber(info:match('uptime_in_seconds:(%d+)'))
  if not uptime then return nil, 0 end
  -- Redis counts in whole seconds.
  local seconds = math.floor((tonumber(info:match('server_time_usec:(%d+)')) or now * 1000) / 1e6)
  return info:match('run_id:(%w+)'), (seconds - uptime) * 1000
end

-- A snapshot may lack the last entries before a restart. Without a marker, only older entries show a restart.
local function lost_in_restart(stream)
  local _, started = server_run()
  return has_entry_before(stream, started) and math.min(now, started + 1000) - 1 or -1
end

local function read_marker(key)
  local marker, fields = {key = key, fields = {}}, redis.call('HGETALL', key)
  for i = 1, #fields, 2 do marker.fields[fields[i]] = fields[i + 1] end
  return marker
end

-- pcall: a server that refuses writes must still be readable. The next reader then finds the same evidence.
local function store(marker, field, value)
  marker.fields[field] = type(value) == 'number' and digits(value) or value
  return type(redis.pcall('HSET', marker.key, field, marker.fields[field])) == 'number'
end

local function remove(marker, field)
  redis.pcall('HDEL', marker.key, field)
  marker.fields[field] = nil
end

local function last_loss(marker) return tonumber(marker.fields.lost) or -1 end

-- Returns whether the loss is stored, so that its evidence may be removed.
local function record_loss(marker, millis)
  return store(marker, 'lost', math.max(millis, last_loss(marker)))
end

-- A restart or a failover changes the run id. A node that falls silent may have taken unpublished events with it.
local function check_server_and_nodes(marker)
  local id = server_run()
  if id and id ~= marker.fields.server and (not marker.fields.server or record_loss(marker, now - 1)) then
    store(marker, 'server', id)
  end
  local silent = {}
  for field, value in pairs(marker.fields) do
    local reported = field:find('^node:') and tonumber(value:match('^%d+'))
    if reported and reported + SILENCE_MS < now then silent[field] = reported + SILENCE_MS end
  end
  for field, millis in pairs(silent) do
    -- If the server refuses this write, it is still refusing events.
    if record_loss(marker, millis) then remove(marker, field) else record_loss(marker, now - 1) end
  end
end

-- The time of the stream's first entry; nil if it has had none. The documented ACL does not allow XLEN.
local function first_entry(marker, stream, capacity)
  local field = 'first:' .. stream
  local oldest = not tonumber(marker.fields[field]) and oldest_entry(stream)
  if oldest then
    local full = #redis.call('XREVRANGE', stream, '+', '-', 'COUNT', capacity) >= capacity
    store(marker, field, full and UNKNOWN_START or oldest)
  end
  return tonumber(marker.fields[field])
end

-- A stream loses its oldest entries first, so an entry before the period proves that none of the period was trimmed.
local function trimmed_until(marker, stream, since, capacity)
  local first = first_entry(marker, stream, capacity)
  if not first or has_entry_before(stream, math.max(since, first + 1)) then return -1 end
  local oldest = oldest_entry(stream)
  -- A deleted stream may have had entries in this very millisecond.
  if not oldest and record_loss(marker, now) then remove(marker, 'first:' .. stream) end
  return oldest or now
end

-- Without a marker, a new server looks like an emptied one, and only the entries prove anything.
local function lost_without_marker(streams, since)
  local lost = lost_in_restart(streams[1])
  for i, stream in ipairs(streams) do
    if not has_entry_before(stream, since) then
      lost = math.max(lost, oldest_entry(stream) or (i == 1 and now - 1 or -1))
    end
  end
  return lost
end

-- The latest time at which the streams may lack events. A time before `since` means that the period is complete.
-- capacity: the length at which streams are trimmed. existed: a time at which the fleet existed, if one is known.
local function lost_until(marker, streams, since, capacity, existed)
  local created = tonumber(marker.fields.created)
  if not created then return lost_without_marker(streams, since) end
  check_server_and_nodes(marker)
  local lost = existed and existed < created and created - 1 or -1
  for _, stream in ipairs(streams) do lost = math.max(lost, trimmed_until(marker, stream, since, capacity)) end
  return math.max(lost, last_loss(marker))
end
