-- cluster version 2

CREATE TABLE p (unused int, id int, k int, n int DEFAULT 0, PRIMARY KEY (id, k)) PARTITION BY LIST (k)

ALTER TABLE p DROP unused

CREATE TABLE p_0 PARTITION OF p FOR VALUES IN (0)

CREATE TABLE p_1 PARTITION OF p FOR VALUES IN (1)

INSERT INTO p SELECT i, i % 2 FROM generate_series(1, 10) i
