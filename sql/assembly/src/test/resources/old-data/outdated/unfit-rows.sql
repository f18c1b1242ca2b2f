-- cluster version 5

SET extra_float_digits = -4;
CREATE TABLE t (n real, "G" numeric(5, 1) GENERATED ALWAYS AS (length(n::text) / 3.0) STORED, fitting numeric(5, 1) GENERATED ALWAYS AS (n / 3.0) STORED, CONSTRAINT short CHECK (length(n::text) < 4), CONSTRAINT filled CHECK (length(n::text) > 0));
INSERT INTO t VALUES (1.125), (2), (NULL);
CREATE TABLE p (n real) PARTITION BY RANGE (length(n::text));
CREATE TABLE high PARTITION OF p DEFAULT;
CREATE TABLE low PARTITION OF p FOR VALUES FROM (0) TO (4);
INSERT INTO p VALUES (1.125), (60)
