-- Publishes an event of a run and appends it to the history, once for each run: which were told is noted beside the indexer's ledger.
-- channel: '' where nobody is to hear it at once. mends: only if the run's lock-won was told. most, keep: how many entries the history has at most, and for how many ms.
local function tell(book, history, token, name, mends, channel, text, most, keep)
  local told, mark = redis.call('HGET', book, 'told') or '', name .. ' ' .. token .. ' '
  if told:find(mark, 1, true) or mends == '1' and not told:find('lock-won ' .. token .. ' ', 1, true) then return end
  -- A server without memory refuses to note it; listeners can hear it all the same.
  redis.pcall('HSET', book, 'told', (mark .. told):sub(1, 1500))
  if channel ~= '' then redis.call('PUBLISH', channel, text) end
  trim(history, keep, redis.call('XADD', history, 'MAXLEN', '~', most, '*', 'event', text))
end
