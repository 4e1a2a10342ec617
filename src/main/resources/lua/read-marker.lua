-- Returns the server's clock in ms, and the marker that shows since when the data is complete. A missing marker is
-- created, if the server accepts writes.
-- Its text is "CREATED", or "CREATED LOST SYNCED SERVER PROMOTION" once data-age.lua has been told about the server.
local function read_marker(key) -- luacheck: ignore read_marker
  local time = redis.call('TIME')
  local now = time[1] * 1000 + math.floor(time[2] / 1000)
  local text, words = redis.pcall('GET', key), {}
  for word in (type(text) == 'string' and text or ''):gmatch('%S+') do words[#words + 1] = word end
  local created = tonumber(words[1])
  if not created then
    redis.pcall('SET', key, string.format('%.0f', now))
    return now, {created = now}
  end
  return now, {
    created = created, lost = tonumber(words[2]), synced = words[3], server = words[4], promotion = words[5],
  }
end
