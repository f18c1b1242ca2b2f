-- cluster version 2

CREATE TABLE p (unused int, id int, k int, n int DEFAULT 0, PRIMARY KEY (id, k)) PARTITION BY LIST (k)

ALTER TABLE p DROP unused

CREATE TABLE p_0 PARTITION OF p FOR VALUES IN (0)

CREATE TABLE p_1 PARTITION OF p FOR VALUES IN (1)

INSERT INTO p SELECT i, i % 2 FROM generate_series(1, 10) i

-- cluster version 7

CREATE FUNCTION bump() RETURNS int BEGIN ATOMIC UPDATE p_0 SET n = n + 1 WHERE id = 2 RETURNING n + 5; END

CREATE MATERIALIZED VIEW m AS SELECT sum(id) AS ids, sum(n) AS ns FROM p_0

CREATE TABLE guarded AS SELECT generate_series(1, 3) AS id

CREATE POLICY known ON guarded USING (id IN (SELECT id FROM p_0))

ALTER TABLE guarded ENABLE ROW LEVEL SECURITY

CREATE ROLE clerk

GRANT SELECT ON guarded, p_0 TO clerk
