-- Returns the first 200 characters of a lock's owner, or '' if the lock is free. Any existing key counts as held.
local function read_owner(lock)
  local owner = redis.pcall('GET', lock)
  if type(owner) == 'table' then return '(not a string)' end
  if owner == '' then return '(empty)' end
  return owner and owner:sub(1, 200) or ''
end
