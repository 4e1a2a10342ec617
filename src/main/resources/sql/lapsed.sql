-- The named socket locks that have lapsed. Values: the lower and the upper bound of their names.
SELECT name FROM {table} WHERE name > ? AND name < ? AND owner <> '' AND expires_at <= {now} AND NOT {expired}
