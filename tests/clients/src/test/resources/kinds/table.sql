TABLE $schema.$name
----
CREATE TABLE $name (id serial PRIMARY KEY, parent int REFERENCES $name, note text CHECK (note <> ''));
CREATE INDEX ON $name (lower(note));
CREATE POLICY roots ON $name TO ann USING (parent IS NULL);
CREATE FUNCTION keep_row() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER keep BEFORE INSERT ON $name FOR EACH ROW EXECUTE FUNCTION keep_row();
INSERT INTO $name (parent, note) VALUES (NULL, 'One'), (1, 'Two');
----
SELECT oid, relowner::regrole,
    (SELECT id FROM $schema.$name WHERE lower(note) = 'two'),
    (SELECT array_agg(pg_get_constraintdef(oid) ORDER BY conname) FROM pg_constraint WHERE conrelid = c.oid),
    (SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = c.oid),
    (SELECT pg_get_expr(polqual, polrelid) FROM pg_policy WHERE polrelid = c.oid),
    (SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE tgrelid = c.oid AND tgname = 'keep')
FROM pg_class c WHERE relname = '$name'
