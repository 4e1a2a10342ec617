-- Tells an event of a run that no lock store has told: once, whoever else may have told it.
-- KEYS: the indexer's book, the history
-- ARGV: the run's token, the event's name, channel, text, most entries of the history, ms to keep them
-- include trim.lua
-- include tell.lua
tell(KEYS[1], KEYS[2], ARGV[1], ARGV[2], '', ARGV[3], ARGV[4], ARGV[5], ARGV[6])
