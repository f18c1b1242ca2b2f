-- cluster version 5

SET extra_float_digits = -4;
CREATE TABLE t (id int, n real, k int UNIQUE);
ALTER TABLE t ADD EXCLUDE ((n::text) WITH =);
INSERT INTO t VALUES (1, 1.125);
RESET extra_float_digits;
INSERT INTO t VALUES (2, 1.125);
ALTER TABLE t DROP k
