-- cluster version 5

SET extra_float_digits = -4;
CREATE TABLE t (id int, n real);
ALTER TABLE t ADD PRIMARY KEY (id);
INSERT INTO t VALUES (1, 1.125);
CREATE INDEX by_text ON t ((n::text))
