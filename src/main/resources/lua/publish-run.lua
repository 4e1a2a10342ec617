-- Tells an event of a run that no lock store has told: once, whoever else may have told it.
-- KEYS: the indexer's book, the history, the job's results
-- ARGV: the run's token, the event's name, channel, text, most entries of the history, ms to keep them, the run's fencing
--   token, its entry in the results
-- include trim.lua
-- include add-to-record.lua
-- include tell.lua
tell(KEYS[1], KEYS[2], KEYS[3], ARGV[1], ARGV[2], '', unpack(ARGV, 3))
