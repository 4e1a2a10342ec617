-- Frees a lapsed lock, unless it has been taken or renewed since it was read. Values: name, expires_at as read.
UPDATE {table} SET owner = '' WHERE name = ? AND expires_at = ?
