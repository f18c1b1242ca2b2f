-- A forum. Posts have no index on their authors.
CREATE TABLE author (id int PRIMARY KEY, featured boolean);
INSERT INTO author SELECT g, g % 10 = 0 FROM generate_series(1, 1500) g;
CREATE TABLE post (id int PRIMARY KEY, author int, board int, stars int);
INSERT INTO post SELECT g, g % 1100, g % 50, g % 7 FROM generate_series(1, 4500) g;
ALTER TABLE post ENABLE ROW LEVEL SECURITY;
CREATE POLICY own_board ON post USING (board = (SELECT current_setting('app.board')::int));
CREATE TABLE board (id int PRIMARY KEY, open boolean);
INSERT INTO board SELECT g, g < 3 FROM generate_series(0, 49) g;
CREATE TABLE reply (id int, author int, board int) PARTITION BY HASH (id);
CREATE TABLE reply_0 PARTITION OF reply FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE reply_1 PARTITION OF reply FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO reply SELECT g, g % 1100, g % 50 FROM generate_series(1, 9000) g;
CREATE TABLE ticket (tenant int, id int, PRIMARY KEY (tenant, id));
INSERT INTO ticket SELECT g % 2, g FROM generate_series(1, 1000) g;
CREATE TABLE note (tenant int, id int, ticket int, PRIMARY KEY (tenant, id));
INSERT INTO note SELECT g % 2, g, g * 3 FROM generate_series(1, 5000) g;

-- Films. Popular ones have many roles, deals and topics, which no statistics show.
CREATE FUNCTION skewed(g int, salt int, most int) RETURNS int IMMUTABLE
    RETURN 1 + (most - 1) * (g::int8 * g * salt % 1009 / 1009.0::float8) ^ 2;
CREATE TABLE film (id int PRIMARY KEY, title text);
INSERT INTO film SELECT g, 't' || g FROM generate_series(1, 1000) g;
CREATE TABLE credit AS SELECT g id, g % 1000 + 1 film FROM generate_series(1, 5000) g;
CREATE TABLE release AS SELECT g id, g % 1000 + 1 film FROM generate_series(1, 3000) g;
CREATE TABLE person (id int PRIMARY KEY, name text);
INSERT INTO person SELECT g, 'p' || g % 101 FROM generate_series(1, 2000) g;
CREATE TABLE company (id int PRIMARY KEY, name text);
INSERT INTO company SELECT g, 'c' || g % 13 FROM generate_series(1, 2000) g;
CREATE TABLE role AS SELECT skewed(g, 3, 1000) film, skewed(g, 101, 2000) person FROM generate_series(1, 6000) g;
CREATE TABLE deal AS SELECT skewed(g, 57, 1000) film, skewed(g, 211, 2000) company FROM generate_series(1, 1500) g;
CREATE TABLE topic AS SELECT skewed(g, 89, 1000) film, skewed(g, 311, 200) word FROM generate_series(1, 2000) g;
CREATE INDEX ON role (film);
CREATE INDEX ON role (person);
CREATE INDEX ON deal (film);
CREATE INDEX ON deal (company);
CREATE INDEX ON topic (film);
CREATE INDEX ON topic (word);

-- A shop with primary keys only. Its calendar is much longer than the time of its sales.
CREATE TABLE day (id int PRIMARY KEY, date date, name char(60));
INSERT INTO day SELECT g, date '1970-01-01' + g, 'day ' || g FROM generate_series(0, 19999) g;
CREATE TABLE product (id int PRIMARY KEY, maker int, price int);
INSERT INTO product SELECT g, g % 499, g % 100 FROM generate_series(1, 600) g;
CREATE TABLE stock (day int, product int, depot int, quantity int, PRIMARY KEY (day, product, depot));
INSERT INTO stock SELECT 10000 + 7 * w, p, 1, (p * 31 + w * 97) % 1000 FROM generate_series(0, 29) w, generate_series(1, 600) p;
CREATE TABLE address (id int PRIMARY KEY, state int);
INSERT INTO address SELECT g, g % 50 FROM generate_series(0, 499) g;
CREATE TABLE sale (product int, purchase int, day int, depot int, address int, rebate int, PRIMARY KEY (product, purchase));
INSERT INTO sale SELECT 1 + g * 7 % 600, g / 10, 10000 + g % 211, g % 3, g / 10 % 500, g * 13 % 100 FROM generate_series(0, 5999) g;
CREATE TABLE refund (product int, purchase int, PRIMARY KEY (product, purchase));
INSERT INTO refund SELECT product, purchase FROM sale WHERE rebate < 5;
CREATE TABLE reading (session int, kind int, value int);
INSERT INTO reading SELECT g % 40, g / 40 % 200, g FROM generate_series(0, 39999) g;
CREATE INDEX ON reading (session, kind);
ANALYZE
