-- cluster version 5

SET extra_float_digits = -4;
CREATE EXTENSION btree_gin;
CREATE EXTENSION btree_gist;
CREATE TABLE t (id int, n real CHECK (n > 0));
ALTER TABLE t ADD PRIMARY KEY (id);
INSERT INTO t SELECT g, g + 0.125 FROM generate_series(1, 40) g;
ALTER TABLE t ADD CONSTRAINT apart EXCLUDE USING gist ((n::text) WITH =);
CREATE UNIQUE INDEX "by text" ON t ((n::text));
CREATE INDEX partial ON t (n) WHERE n::text LIKE '%.125';
CREATE INDEX inverted ON t USING gin ((n::text));
CREATE INDEX fitting ON t ((n * 2));
CREATE MATERIALIZED VIEW m AS TABLE t;
CREATE INDEX of_view ON m ((n::text));
CREATE TABLE p (id int, n real) PARTITION BY HASH (id);
CREATE INDEX ON p (md5(n::text));
CREATE TABLE part PARTITION OF p FOR VALUES WITH (MODULUS 1, REMAINDER 0);
INSERT INTO p TABLE t;
CREATE ROLE keeper;
ALTER TABLE t OWNER TO keeper, ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY
