-- cluster version 5

SET extra_float_digits = -4;
CREATE TABLE t (id int, n real);
CREATE UNIQUE INDEX ON t ((n::text)) WHERE id > 0;
INSERT INTO t VALUES (1, 1.125), (2, 2.125), (0, 3.125), (4, NULL);
CREATE TABLE p (LIKE t) PARTITION BY HASH (id);
CREATE TABLE part PARTITION OF p FOR VALUES WITH (MODULUS 1, REMAINDER 0);
CREATE UNIQUE INDEX ON part ((n::text));
INSERT INTO p TABLE t;
RESET extra_float_digits
