# For RowSecurityMatrixTest: the setup, then the statements that every role tries.
CREATE ROLE ann; CREATE ROLE bob; CREATE ROLE staff; CREATE ROLE clerk IN ROLE staff; CREATE ROLE aloof NOINHERIT IN ROLE staff; CREATE ROLE owner; CREATE ROLE heir IN ROLE owner; CREATE ROLE exempt BYPASSRLS
GRANT CREATE ON SCHEMA public TO PUBLIC
ALTER DEFAULT PRIVILEGES FOR ROLE owner, ann GRANT ALL ON TABLES TO PUBLIC
SET ROLE owner
CREATE TABLE doc (id int PRIMARY KEY, author name, level int NOT NULL CHECK (level >= 0), body text UNIQUE, twice int GENERATED ALWAYS AS (2 * level) STORED)
INSERT INTO doc VALUES (1, 'ann', 1, 'a1'), (2, 'ann', 5, 'a5'), (3, 'bob', 1, 'b1'), (4, 'bob', 9, 'b9'), (5, NULL, 0, 'none'), (6, 'clerk', 3, 'c3'), (7, 'ann', 2, 'frozen')
ALTER TABLE doc ENABLE ROW LEVEL SECURITY
CREATE POLICY own ON doc USING (author = current_user)
CREATE POLICY low ON doc FOR SELECT TO staff, bob USING (level < 3)
CREATE POLICY intake ON doc FOR INSERT TO staff WITH CHECK (level > 5)
CREATE POLICY edit ON doc FOR UPDATE TO staff USING (level > 0) WITH CHECK (level < 20)
CREATE POLICY purge ON doc FOR DELETE TO staff USING (level > 4)
CREATE POLICY thaw ON doc AS RESTRICTIVE FOR UPDATE USING (body <> 'frozen') WITH CHECK (twice < 30)
CREATE POLICY cap ON doc AS RESTRICTIVE TO bob USING (level < 9)
CREATE TABLE member (who name, team int); INSERT INTO member VALUES ('ann', 1), ('bob', 1), ('bob', 2), ('owner', 3)
ALTER TABLE member ENABLE ROW LEVEL SECURITY; CREATE POLICY self ON member FOR SELECT USING (who = current_user)
CREATE TABLE task (id int PRIMARY KEY, team int, doc int REFERENCES doc ON UPDATE CASCADE ON DELETE CASCADE, parent int REFERENCES task ON UPDATE CASCADE ON DELETE SET NULL)
INSERT INTO task VALUES (1, 1, 1, NULL), (2, 2, 1, 1), (3, 3, 4, 1), (4, NULL, 2, 2)
ALTER TABLE task ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY
CREATE POLICY teams ON task USING (EXISTS (SELECT FROM member WHERE member.team = task.team))
CREATE TABLE shut (id int); INSERT INTO shut VALUES (1); ALTER TABLE shut ENABLE ROW LEVEL SECURITY; CREATE POLICY never ON shut AS RESTRICTIVE USING (true)
CREATE TABLE event (id int PRIMARY KEY, author name) PARTITION BY RANGE (id); CREATE TABLE early PARTITION OF event FOR VALUES FROM (0) TO (10)
CREATE TABLE late (author name, id int PRIMARY KEY); ALTER TABLE event ATTACH PARTITION late FOR VALUES FROM (10) TO (20)
INSERT INTO event VALUES (1, 'ann'), (2, 'bob'), (11, 'ann'), (12, 'bob')
ALTER TABLE event ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON event USING (author = current_user OR id IN (SELECT team FROM member))
ALTER TABLE late ENABLE ROW LEVEL SECURITY; CREATE POLICY even ON late USING (id % 2 = 0)
CREATE TABLE base (id int, author name); CREATE TABLE sub (extra int) INHERITS (base); INSERT INTO base VALUES (1, 'ann'), (2, 'bob'); INSERT INTO sub VALUES (3, 'ann', 0), (4, 'bob', 0)
ALTER TABLE base ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON base USING (author = current_user)
CREATE VIEW of_owner AS SELECT id, author, level, body FROM doc
CREATE VIEW of_invoker WITH (security_invoker) AS SELECT id, author, level, body FROM doc
CREATE VIEW stacked AS SELECT * FROM of_invoker
CREATE VIEW tasks AS SELECT * FROM task
CREATE FUNCTION as_owner() RETURNS bigint SECURITY DEFINER LANGUAGE sql AS 'SELECT count(*) FROM doc'
CREATE FUNCTION as_caller() RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT sum(id) FROM doc); END'
CREATE FUNCTION restamp() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.author = ''ann''; RETURN NEW; END'
CREATE TABLE stamped (id int PRIMARY KEY, author name); INSERT INTO stamped VALUES (1, 'ann'), (2, 'bob'); CREATE TRIGGER restamp BEFORE INSERT OR UPDATE ON stamped FOR EACH ROW EXECUTE FUNCTION restamp()
ALTER TABLE stamped ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON stamped USING (author = current_user)
SET ROLE ann
CREATE VIEW of_ann WITH (security_barrier) AS SELECT id, author, level, body FROM doc WHERE level > 0 WITH CHECK OPTION
CREATE FUNCTION as_ann() RETURNS bigint SECURITY DEFINER LANGUAGE sql AS 'SELECT as_caller()'
RESET ROLE
ANALYZE doc
----
SELECT id FROM doc ORDER BY 1
SELECT body FROM doc WHERE id = 3
SELECT count(*), min(id), max(id) FROM doc
SELECT id FROM doc ORDER BY 1 FOR UPDATE
SELECT id FROM of_invoker ORDER BY 1 FOR KEY SHARE
SELECT task.id, doc.id FROM task FULL JOIN doc ON doc.id = task.doc ORDER BY 1, 2
SELECT g, (SELECT body FROM doc WHERE id = g), g IN (SELECT id FROM task) FROM generate_series(1, 4) g ORDER BY 1
SELECT count(*) FROM shut
INSERT INTO shut VALUES (2)
SELECT row_security_active('doc'), row_security_active('task'::regclass), row_security_active('early'), (SELECT count(*) FROM pg_stats WHERE tablename = 'doc')
SET LOCAL row_security = off; SELECT count(*) FROM doc
SET LOCAL row_security = off; SELECT count(*) FROM tasks
INSERT INTO doc VALUES (10, current_user, 1, 'new')
INSERT INTO doc VALUES (10, 'nobody', 7, 'new')
INSERT INTO doc VALUES (10, 'nobody', 7, 'new') RETURNING 1
INSERT INTO doc VALUES (10, 'nobody', 7, 'new') RETURNING id
INSERT INTO doc VALUES (10, current_user, 9, 'new')
INSERT INTO doc VALUES (10, 'ann', -1, 'new')
INSERT INTO doc VALUES (4, current_user, 1, 'new')
INSERT INTO doc SELECT id + 10, 'nobody', level + 6, body || '+' FROM doc
INSERT INTO doc VALUES (4, 'nobody', 7, 'new') ON CONFLICT DO NOTHING
INSERT INTO doc VALUES (4, 'nobody', 7, 'new') ON CONFLICT (id) DO NOTHING
INSERT INTO doc VALUES (1, current_user, 1, 'new') ON CONFLICT (id) DO UPDATE SET body = excluded.body RETURNING id
INSERT INTO doc VALUES (1, current_user, 1, 'new') ON CONFLICT (id) DO UPDATE SET author = 'nobody', level = 8
INSERT INTO doc VALUES (7, current_user, 1, 'new') ON CONFLICT (id) DO UPDATE SET level = 1 WHERE doc.level > 0
INSERT INTO doc VALUES (10, current_user, 1, 'new') ON CONFLICT (id) DO UPDATE SET author = 'nobody'
UPDATE doc SET level = 4
UPDATE doc SET level = 4 WHERE id > 0
UPDATE doc SET level = level + 1
UPDATE doc SET level = 2 RETURNING twice
UPDATE doc SET level = 16
UPDATE doc SET level = (SELECT max(level) FROM doc)
UPDATE doc SET author = 'bob' WHERE id = 1
UPDATE doc SET id = 100 WHERE id = 1
UPDATE doc SET level = 2 FROM task WHERE task.doc = doc.id
WITH two AS MATERIALIZED (SELECT 2 AS n) UPDATE doc SET level = 2 FROM two WHERE n = 2
DELETE FROM doc
DELETE FROM doc WHERE id = 2
WITH gone AS (DELETE FROM doc RETURNING id) SELECT * FROM gone ORDER BY 1
MERGE INTO doc USING (VALUES (1)) v (id) ON doc.id = v.id WHEN MATCHED THEN UPDATE SET level = 8 WHEN NOT MATCHED THEN INSERT VALUES (10, 'nobody', 7, 'new')
MERGE INTO doc USING (VALUES (7)) v (id) ON doc.id = v.id WHEN MATCHED AND level > 5 THEN UPDATE SET level = 0 WHEN MATCHED THEN DELETE
WITH v AS MATERIALIZED (SELECT 7 AS id) MERGE INTO doc USING v ON doc.id = v.id WHEN MATCHED THEN UPDATE SET level = 1
INSERT INTO task VALUES (5, 1, 4, 3)
INSERT INTO task VALUES (5, 2, NULL, NULL)
UPDATE task SET id = 10 WHERE id = 1
DELETE FROM task WHERE id = 1
SELECT * FROM event ORDER BY 1
SELECT (SELECT sum(id) FROM early), (SELECT sum(id) FROM late), (SELECT author FROM event WHERE id = 11)
INSERT INTO event VALUES (13, 'ann')
INSERT INTO late VALUES ('ann', 13)
UPDATE event SET id = id + 14 WHERE id < 10
DELETE FROM event
SELECT (SELECT sum(id) FROM base), (SELECT sum(id) FROM ONLY base), (SELECT sum(id) FROM sub)
UPDATE base SET author = 'ann'
DELETE FROM base WHERE id > 1
SELECT (SELECT sum(id) FROM of_owner), (SELECT sum(id) FROM of_invoker), (SELECT sum(id) FROM stacked), (SELECT sum(id) FROM of_ann), (SELECT sum(id) FROM tasks)
UPDATE of_owner SET level = 4 WHERE id < 4
UPDATE stacked SET level = 4 WHERE id < 4
DELETE FROM of_ann WHERE id < 4
INSERT INTO of_ann VALUES (10, 'ann', 1, 'new')
INSERT INTO of_invoker VALUES (1, current_user, 1, 'new') ON CONFLICT (id) DO UPDATE SET level = 2
SELECT as_owner(), as_caller(), as_ann()
INSERT INTO stamped VALUES (3, 'bob')
UPDATE stamped SET id = id + 2
CREATE TABLE copied AS SELECT * FROM doc
CREATE MATERIALIZED VIEW kept AS SELECT * FROM doc; REFRESH MATERIALIZED VIEW kept; SELECT count(*) FROM kept
ALTER TABLE task ADD CHECK (id <> 4)
ALTER TABLE task ALTER team SET NOT NULL
ALTER TABLE task ADD FOREIGN KEY (team) REFERENCES stamped
ALTER TABLE doc DISABLE ROW LEVEL SECURITY
CREATE POLICY mine ON doc USING (true)
ALTER POLICY own ON doc USING (true)
ALTER POLICY own ON doc RENAME TO mine
DROP POLICY thaw ON doc
COMMENT ON POLICY own ON doc IS 'mine'
