-- Takes a unit of stock if one is left, so the statement has a condition beside its key.

-- schema
CREATE TABLE stock (id int PRIMARY KEY, units bigint NOT NULL);
INSERT INTO stock SELECT generate_series(1, :hot_rows), 1000000000;

-- split
ALTER TABLE stock SPLIT AT (0), (2);

-- transaction
UPDATE stock SET units = units - 1 WHERE id = :hot AND units > 0;

-- books
SELECT sum(1000000000 - units) = :commits FROM stock;
