-- Returns those of the commands in ARGV that the server does not have.
-- Each is called without arguments, so that an existing one fails with a different error and changes nothing.
local missing = {}
for _, command in ipairs(ARGV) do
  local reply = redis.pcall(command)
  if type(reply) == 'table' and reply.err and reply.err:lower():find('unknown .*command') then
    missing[#missing + 1] = command
  end
end
return missing
