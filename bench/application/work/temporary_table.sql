-- A temporary table is created, filled, joined and dropped.

-- setup
CREATE TABLE product (id bigint PRIMARY KEY, description text NOT NULL, price numeric(10, 2) NOT NULL);

-- rows product 2000
${row} ${text 250 600} ${money}

-- run 5 1
CREATE TEMPORARY TABLE selection (id bigint PRIMARY KEY, description text NOT NULL);
INSERT INTO selection SELECT id, description FROM product WHERE id BETWEEN ${int 1 1900 | as first} AND ${first | plus 99};
SELECT count(*), sum(price) FROM selection JOIN product USING (id);
DROP TABLE selection;

-- check
SELECT to_regclass('selection') IS NULL;
