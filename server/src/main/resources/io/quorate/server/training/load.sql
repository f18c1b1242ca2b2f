-- One round of the load, on one connection. Each line is a statement. :key and :branch are random keys, the same in a
-- whole round; :last is 30 more than :key; :n and :text are random values.
SELECT title FROM item WHERE id = :key
SELECT * FROM account WHERE id = :last
INSERT INTO item (kind, title, tag) VALUES (:n, :text, 'new')
BEGIN
UPDATE account SET balance = balance + :n WHERE id = :key
SELECT balance FROM account WHERE id = :key
UPDATE branch SET total = total + :n WHERE id = :branch
INSERT INTO journal (account, branch, amount, at) VALUES (:key, :branch, :n, CURRENT_TIMESTAMP)
COMMIT
SELECT name, rate FROM branch WHERE id = :branch
BEGIN
SELECT title FROM item WHERE id = :last
SELECT title FROM item WHERE id BETWEEN :key AND :last
SELECT sum(kind) FROM item WHERE id BETWEEN :key AND :last
SELECT DISTINCT title FROM item WHERE id BETWEEN :key AND :last ORDER BY title
UPDATE item SET kind = kind + 1 WHERE id = :key
UPDATE item SET title = :text WHERE id = :key
DELETE FROM item WHERE id = :key
INSERT INTO item (id, kind, title, tag) VALUES (:key, :n, :text, 'again') ON CONFLICT DO NOTHING
COMMIT
SELECT id, title FROM item WHERE kind = :n LIMIT 5
BEGIN
SELECT balance FROM account WHERE id = :key FOR UPDATE
INSERT INTO sale (branch, item, amount) VALUES (:branch, :text, 1.25 * CAST(:n AS int)) RETURNING id
SELECT a.balance, b.name FROM account a JOIN branch b ON b.id = a.branch WHERE a.id = :key
COMMIT
INSERT INTO setting VALUES (CAST(:branch AS text), :text) ON CONFLICT (name) DO UPDATE SET version = setting.version + 1
INSERT INTO task (payload) VALUES (jsonb_build_object('to', CAST(:text AS text)))
DELETE FROM task WHERE id = (SELECT id FROM task ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING payload
BEGIN
UPDATE item SET kind = kind + :n WHERE id = :last
UPDATE account SET note = :text WHERE id = :key
DELETE FROM sale WHERE branch = :branch AND id = :n
COMMIT
