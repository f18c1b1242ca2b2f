-- cluster version 5

SET extra_float_digits = 0;
CREATE TABLE t (n real);
CREATE UNIQUE INDEX ON t ((n::text));
INSERT INTO t VALUES (1.2345678)
