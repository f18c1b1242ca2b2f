-- cluster version 5

SET extra_float_digits = -4;
CREATE TABLE base (n real);
CREATE TABLE t (CHECK (length(n::text) < 4)) INHERITS (base);
INSERT INTO t VALUES (1.125)
