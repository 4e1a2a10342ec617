-- Adds a node's evidence to the marker, and creates the marker if there is none. Fails if Redis refuses writes.
-- KEYS: the marker, then the streams, the main one first
-- ARGV: the node's name, its process id, 'join', 'stay' or 'leave', '1' if it has observed a loss, its uptime in ms,
--   the time of a run before its start ('': none), the length at which streams are trimmed
-- include completeness.lua
local marker, streams = read_marker(KEYS[1]), {unpack(KEYS, 2)}
local field, process, step, observed_loss = 'node:' .. ARGV[1], ARGV[2], ARGV[3], ARGV[4] == '1'
local started, earlier_run, capacity = now - ARGV[5], tonumber(ARGV[6]), tonumber(ARGV[7])

-- After this first write, Redis accepts the others even if its memory is full.
redis.call('HSET', marker.key, field, digits(now) .. ' ' .. process)

if not tonumber(marker.fields.created) then
  -- Nothing is known about a history that is older than this node, such as that of an earlier release.
  local inherited = has_entry_before(streams[1], started)
  store(marker, 'created', inherited and 0 or started)
  if inherited then record_loss(marker, lost_in_restart(streams[1])) end
  for _, stream in ipairs(streams) do
    if has_entry_before(stream, started) then store(marker, 'first:' .. stream, UNKNOWN_START) end
  end
end

-- A joining node finds an entry if its predecessor did not stop cleanly. A running node misses its own after a flush.
local previous = (marker.fields[field] or ''):match(' (.+)')
marker.fields[field] = nil
local interrupted = step == 'join' and previous and previous ~= process or step ~= 'join' and not previous
if observed_loss or interrupted then record_loss(marker, now) end

local created = tonumber(marker.fields.created)
if earlier_run and earlier_run < created then record_loss(marker, created - 1) end
lost_until(marker, streams, now, capacity)
if step == 'leave' then remove(marker, field) end
