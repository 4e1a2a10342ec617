-- Redis can evict a lock, because it has an expiry. Each lock is therefore also recorded in one hash without an expiry.
-- A field is named after the lock's key, and has four lines: the lock's owner, its end in ms since 1970, the server's
-- count of evicted keys when it was renewed, and the key of its holder's ledger.
local function count_evictions()
  local stats = redis.pcall('INFO', 'stats')
  return type(stats) == 'string' and stats:match('evicted_keys:(%d+)') or nil
end

local function lease_text(owner, ends, evictions, book) -- luacheck: ignore lease_text
  return string.format('%s\n%.0f\n%s\n%s', owner, ends, evictions or '0', book)
end

local function read_lease(leases, lock)
  local text = redis.pcall('HGET', leases, lock)
  if type(text) ~= 'string' then return nil end
  return text:match('^(.-)\n(%d+)\n(%d+)\n(.*)$')
end

-- A node of 1.2.0 revokes a lock without updating the hash, but notes its event next to the ledger.
local function was_revoked(book, owner)
  local told = redis.pcall('HGET', book, 'told')
  return type(told) == 'string' and told:find('lock-revoked ' .. owner .. ' ', 1, true)
end

-- For a lock whose key is missing: returns its owner and the ms left if it may have been evicted, and otherwise ''.
-- Without an eviction since its renewal, it was deleted on purpose. Its record is then removed, so that a later
-- eviction cannot bring it back.
local function read_evicted(leases, lock, now_ms) -- luacheck: ignore read_evicted
  local owner, ends, evictions, book = read_lease(leases, lock)
  if not owner then return '' end
  local left = ends - now_ms
  if left > 0 and count_evictions() ~= evictions and not was_revoked(book, owner) then return owner, left end
  redis.pcall('HDEL', leases, lock)
  return ''
end
