-- Finds the time since which the history is complete.
-- KEYS: the marker, then the streams
-- ARGV: the earliest time of interest in ms since 1970, the length at which streams are trimmed
-- Returns: that time, or the later one since which nothing was lost
-- include completeness.lua
local since = tonumber(ARGV[1])
return math.max(since, lost_until(read_marker(KEYS[1]), {unpack(KEYS, 2)}, since, tonumber(ARGV[2])) + 1)
