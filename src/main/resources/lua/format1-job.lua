-- Reads a job's state in format 1. A key of the wrong type counts as absent.
-- KEYS: the job's fence, run and pending keys
-- Returns {fence, run as JSON, pending run as JSON}, or nil if none of them exists.
local function text(key)
  local value = redis.pcall('GET', key)
  return type(value) == 'string' and value or ''
end

local fence, fields, pending = text(KEYS[1]), redis.pcall('HGETALL', KEYS[2]), text(KEYS[3])
if fence == '' and #fields == 0 and pending == '' then return false end
local run = {}
for i = 1, #fields, 2 do run[fields[i]] = fields[i + 1] end
return {fence, cjson.encode(run), pending}
