-- Reads or writes shared records. Each is a hash field with the value "VERSION EXPIRY_MS TEXT".
-- KEYS: the hash of one kind
-- ARGV: none to read all records; a name to read one; name, seen version, version, text, ttl, start to write one.
--   The ttl in ms counts from start, a time in ms, or from now if that is earlier.
-- A read returns {clock in µs, {{name, version, text, ms left}, ...}}. A write returns 1 if applied, otherwise 0.
-- A field without a valid version and expiry is returned with version -1, and any write replaces it.
local MAX_VERSION, MAX_EXPIRY_MS = 9e15, 9e12 -- RecordStore.MAX_MICROS
-- Longer names and texts are cut to a length that the reader still recognizes as excessive.
local NAME_BYTES, FIELD_BYTES = 301, 16000
local hash, name = KEYS[1], ARGV[1]
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)

local function unexpired(field, stored)
  if not stored then return nil end
  local version, expiry, text = stored:sub(1, FIELD_BYTES):match('^(%d+) (%d+) (.*)$')
  if not version or tonumber(version) > MAX_VERSION or tonumber(expiry) > MAX_EXPIRY_MS then
    return {field:sub(1, NAME_BYTES), '-1', '', 0}
  end
  if tonumber(expiry) > now then return {field:sub(1, NAME_BYTES), version, text, expiry - now} end
  -- pcall: reading must also work on a server that refuses writes.
  redis.pcall('HDEL', hash, field)
  return nil
end

if #ARGV > 1 then
  local seen, version, text, ttl = tonumber(ARGV[2]), ARGV[3], ARGV[4], tonumber(ARGV[5])
  local current = unexpired(name, redis.call('HGET', hash, name))
  if current and tonumber(current[2]) > seen then return 0 end
  local expiry = math.min(now, tonumber(ARGV[6])) + ttl
  redis.call('HSET', hash, name, version .. string.format(' %.0f ', expiry) .. text)
  if redis.call('PTTL', hash) < ttl then redis.call('EXPIRE', hash, math.ceil(ttl / 1000)) end
  return 1
end

local fields = name and {name, redis.call('HGET', hash, name)} or redis.call('HGETALL', hash)
local entries = {}
for i = 1, #fields, 2 do
  entries[#entries + 1] = unexpired(fields[i], fields[i + 1])
end
return {time[1] .. string.format('%06d', time[2]), entries}
