-- The small extensions in a schema of their own, and indexes with each declared method.
CREATE SCHEMA sales;
CREATE EXTENSION bloom WITH SCHEMA sales;
CREATE EXTENSION fuzzystrmatch WITH SCHEMA sales;
CREATE EXTENSION intarray WITH SCHEMA sales;
CREATE EXTENSION moddatetime WITH SCHEMA sales;
CREATE EXTENSION tablefunc WITH SCHEMA sales;
CREATE TABLE shift (id int, name text, tags int[] CHECK (tags OPERATOR(sales.@@) '!0'), hours int4range, changed timestamptz,
    EXCLUDE USING gist (hours WITH -|-));
CREATE INDEX ON shift USING brin (id int4_bloom_ops) WITH (pages_per_range = 8);
CREATE INDEX ON shift USING hash (sales.soundex(name));
CREATE INDEX ON shift USING bloom (id, name) WITH (length = 64, col2 = 3);
CREATE INDEX ON shift USING gin (tags sales.gin__int_ops);
CREATE INDEX ON shift USING gist (hours) INCLUDE (name);
CREATE TRIGGER stamp BEFORE UPDATE ON shift FOR EACH ROW EXECUTE FUNCTION sales.moddatetime(changed);
CREATE VIEW shift_pivot AS SELECT * FROM sales.crosstab('SELECT name, id, id FROM shift') AS t (name text, first int);
INSERT INTO shift VALUES (1, 'Meier', '{1,2}', '[1,9)');
