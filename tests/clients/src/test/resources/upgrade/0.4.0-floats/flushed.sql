-- Release 0.4.0 printed 40 of these values with fewer digits than later releases do.
CREATE TABLE indexed (v real);
CREATE UNIQUE INDEX ON indexed ((v::text));
INSERT INTO indexed SELECT 40000000 + 4 * n FROM generate_series(1, 200) n;
CREATE TABLE hashed (v real, h text GENERATED ALWAYS AS (md5(v::text)) STORED UNIQUE);
INSERT INTO hashed SELECT v FROM indexed;
