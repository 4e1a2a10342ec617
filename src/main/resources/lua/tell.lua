-- Publishes an event of a run and appends it to the history, once for each run: which were told is noted beside the indexer's ledger.
-- channel: '' where nobody is to hear it at once. mends: only if the run's lock-won was told. most, keep: how many entries the history has at most, and for how many ms.
-- results: the job's record. fence, result: the run's fencing token and its entry in the record ('': none).
local MAX_RESULTS = 400 -- JobRecordEntry.MAX_RESULTS

local function tell(book, history, results, token, name, mends, channel, text, most, keep, fence, result)
  local told, mark = redis.call('HGET', book, 'told') or '', name .. ' ' .. token .. ' '
  if told:find(mark, 1, true) or mends == '1' and not told:find('lock-won ' .. token .. ' ', 1, true) then return end
  -- A server without memory refuses to note it; listeners can hear it all the same.
  redis.pcall('HSET', book, 'told', ('+' .. mark .. told):sub(1, 1500))
  if channel ~= '' then redis.call('PUBLISH', channel, text) end
  local id = redis.call('XADD', history, 'MAXLEN', '~', most, '*', 'event', text)
  trim(history, keep, id)
  -- A mark without the plus sign is from 1.2.0, which adds nothing to the record.
  if told:find('^[^+]') then redis.pcall('HSET', book, 'unrecorded', id:match('^%d+')) end
  if result == '' then return end
  if name == 'released' then redis.pcall('ZREMRANGEBYSCORE', results, fence, fence) end
  add_to_record(results, fence, result, MAX_RESULTS)
end
