-- Reads since when the data is complete, and records a restart or promotion for the processes that connect later.
-- KEYS: the marker.
-- ARGV: none, or the server's run id, the id of its promotion ('-': none), '1' if it syncs every write to disk, and the
--   ms since it became a primary, as far as the caller can tell.
-- Returns three times in ms since 1970: {now, the marker's creation, the last restart or promotion (0: unknown)}.
-- include read-marker.lua
local now, marker = read_marker(KEYS[1])
-- A time in the future comes from a clock that was set back, and would prolong every wait.
local created, lost = math.min(marker.created, now), marker.lost and math.min(marker.lost, now)
if #ARGV > 0 then
  local server, promotion, synced = ARGV[1], ARGV[2], ARGV[3]
  local restarted = marker.server ~= server and not (synced == '1' and marker.synced == '1')
  local promoted = promotion ~= '-' and (marker.promotion ~= promotion or marker.server ~= server)
  if not lost or restarted or promoted then lost = now - ARGV[4] end
  local text = string.format('%.0f %.0f %s %s %s', created, lost, synced, server, promotion)
  if redis.pcall('GET', KEYS[1]) ~= text then redis.pcall('SET', KEYS[1], text) end
end
return {now, created, lost or 0}
