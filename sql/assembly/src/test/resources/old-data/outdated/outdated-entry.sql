-- cluster version 5

SET extra_float_digits = -4;
CREATE TABLE t (n real);
CREATE UNIQUE INDEX ON t ((n::text));
INSERT INTO t VALUES (1.125);
RESET extra_float_digits
