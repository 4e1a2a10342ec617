-- Removes the entries of a stream that are older than `keep` ms. The last two moments before that stay, so that
-- completeness.lua can tell a subscriber that has seen the later one that nothing after it was removed.
-- Call it after every XADD. It acts only for the first entry in each thousandth of `keep`, because Redis scans the whole
-- stream when XREVRANGE finds no entry that old.
-- pcall: Redis 6.0 lacks MINID, and the caller's write must still succeed.
local function trim(stream, keep, new_id)
  local added, interval = tonumber(new_id:match('^%d+')), math.ceil(keep / 1000)
  -- %.0f: a number of this size loses digits in Lua's own conversion.
  local interval_start = string.format('%.0f', added - added % interval)
  if redis.pcall('XREVRANGE', stream, '+', interval_start, 'COUNT', 2)[2] then return end
  local before, entry = redis.call('TIME')[1] * 1000 - keep, nil
  for _ = 1, 2 do
    entry = redis.pcall('XREVRANGE', stream, string.format('%.0f', before), '-', 'COUNT', 1)[1]
    if not entry then return end
    before = entry[1]:match('^%d+') - 1
  end
  redis.pcall('XTRIM', stream, 'MINID', '~', entry[1])
end
