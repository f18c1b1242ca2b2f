-- Typical first statements of a user.
CREATE TABLE customer (id int PRIMARY KEY, name text NOT NULL, since date DEFAULT current_date);
CREATE TABLE purchase (
    id bigserial PRIMARY KEY,
    customer_id int REFERENCES customer,
    amount numeric(10, 2) CHECK (amount > 0),
    at timestamptz DEFAULT now());
CREATE INDEX purchase_customer ON purchase (customer_id);
INSERT INTO customer VALUES (1, 'ada', '2024-02-29'), (2, 'grace', '2025-01-01'), (3, 'edsger', NULL);
INSERT INTO purchase (customer_id, amount) SELECT 1 + i % 3, i * 1.25 FROM generate_series(1, 100) i;
INSERT INTO purchase (customer_id, amount) VALUES (2, 19.99) RETURNING id, at;
SELECT * FROM customer;
SELECT * FROM customer WHERE id = 2;
SELECT name FROM customer WHERE name LIKE 'a%' ORDER BY name DESC LIMIT 10;
SELECT * FROM purchase WHERE id > 10 ORDER BY id LIMIT 10;
SELECT min(id), max(id) FROM purchase;
SELECT DISTINCT c.name FROM customer c LEFT JOIN purchase p ON p.customer_id = c.id WHERE c.id = 2;
SELECT c.name, count(*), sum(p.amount), max(p.at)
  FROM customer c JOIN purchase p ON p.customer_id = c.id
 GROUP BY c.name HAVING count(*) > 1 ORDER BY 3 DESC;
SELECT name FROM customer c WHERE EXISTS (SELECT 1 FROM purchase p WHERE p.customer_id = c.id AND amount > 100);
SELECT id, amount, rank() OVER (PARTITION BY customer_id ORDER BY amount DESC) FROM purchase LIMIT 5;
WITH big AS (SELECT * FROM purchase WHERE amount > 50)
SELECT c.name, coalesce(avg(big.amount), 0)::numeric(10, 2)
  FROM customer c LEFT JOIN big ON big.customer_id = c.id GROUP BY 1 ORDER BY 1;
EXPLAIN SELECT * FROM purchase WHERE customer_id = 2;
BEGIN;
UPDATE purchase SET amount = amount + 1 WHERE id = 1;
UPDATE customer SET name = upper(name) WHERE id IN (1, 2);
SELECT * FROM customer WHERE id = 1 FOR UPDATE;
DELETE FROM purchase WHERE amount < 5;
COMMIT;
-- The rest is what psql asks for \dt and \d.
SELECT n.nspname AS "Schema", c.relname AS "Name",
       CASE c.relkind WHEN 'r' THEN 'table' WHEN 'v' THEN 'view' WHEN 'i' THEN 'index' END AS "Type",
       pg_catalog.pg_get_userbyid(c.relowner) AS "Owner"
  FROM pg_catalog.pg_class c LEFT JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
 WHERE c.relkind IN ('r', 'p', 'v') AND n.nspname !~ '^pg_toast' AND n.nspname <> 'information_schema'
   AND pg_catalog.pg_table_is_visible(c.oid)
 ORDER BY 1, 2;
SELECT a.attname, pg_catalog.format_type(a.atttypid, a.atttypmod), a.attnotnull,
       (SELECT pg_catalog.pg_get_expr(d.adbin, d.adrelid, true) FROM pg_catalog.pg_attrdef d
         WHERE d.adrelid = a.attrelid AND d.adnum = a.attnum AND a.atthasdef)
  FROM pg_catalog.pg_attribute a
 WHERE a.attrelid = 'purchase'::regclass AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum;
