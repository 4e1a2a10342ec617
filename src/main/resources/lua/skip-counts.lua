-- Reads one hour's skip counters, as publish.lua of any release has written them.
-- KEYS: hash of the hour's skip counts
-- ARGV: most counters to return with their node
-- Returns: the skips without a job; {job, reason, count} for all others; {job, reason, count, node, holder or ''} for some
local OTHER = '(other)'
local fields, most_details = redis.call('HGETALL', KEYS[1]), tonumber(ARGV[1])
local without_job, totals, details, total_of = 0, {}, {}, {}

local function is_name(value)
  return type(value) == 'string' and #value <= 200
end

for i = 1, #fields, 2 do
  local is_json, who = pcall(cjson.decode, fields[i])
  local count = tonumber(fields[i + 1]) or 0
  if is_json and type(who) == 'table' and is_name(who[1]) and is_name(who[2]) and is_name(who[3]) then
    local job, node, reason, holder = who[1], who[2], who[3], is_name(who[4]) and who[4] or ''
    local key = job .. '\n' .. reason
    if not total_of[key] then
      total_of[key] = {job, reason, 0}
      totals[#totals + 1] = total_of[key]
    end
    total_of[key][3] = total_of[key][3] + count
    if node ~= OTHER and #details < most_details then
      details[#details + 1] = {job, reason, count, node, holder}
    end
  else
    without_job = without_job + count
  end
end
return {without_job, totals, details}
