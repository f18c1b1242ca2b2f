-- cluster version 2

CREATE TABLE early (id int, k int, PRIMARY KEY (id, k)) PARTITION BY LIST (k)

CREATE TABLE early_0 PARTITION OF early FOR VALUES IN (0)

CREATE TABLE early_1 PARTITION OF early FOR VALUES IN (1)

CREATE INDEX ON early (k)

INSERT INTO early SELECT i, i % 2 FROM generate_series(1, 30) i

CREATE TABLE late (id int, k int, PRIMARY KEY (id, k)) PARTITION BY LIST (k)

CREATE TABLE late_0 PARTITION OF late FOR VALUES IN (0)

CREATE TABLE late_1 PARTITION OF late FOR VALUES IN (1)

CREATE INDEX ON late (k)

INSERT INTO late SELECT i, i % 2 FROM generate_series(1, 30) i
