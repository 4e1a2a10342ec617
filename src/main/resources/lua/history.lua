-- Reads a piece of a stream of events, newest first. Entries that are too large or lack a given text are only counted.
-- KEYS: stream
-- ARGV: from, down to, most entries, most bytes of an event, text that an event must contain
-- Returns: the number of entries read, the id of the last one, and the entries that match
local entries = redis.call('XREVRANGE', KEYS[1], ARGV[1], ARGV[2], 'COUNT', ARGV[3])
local matching = {}
for _, entry in ipairs(entries) do
  local text = table.concat(entry[2])
  if #text <= tonumber(ARGV[4]) and string.find(text, ARGV[5], 1, true) then
    matching[#matching + 1] = entry
  end
end
return {#entries, #entries > 0 and entries[#entries][1] or '', matching}
