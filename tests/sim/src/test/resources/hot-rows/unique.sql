-- Adds to a counter that the statement finds through a unique index.

-- schema
CREATE TABLE coupon (id int PRIMARY KEY, code int NOT NULL UNIQUE, uses bigint NOT NULL);
INSERT INTO coupon SELECT n, n, 0 FROM generate_series(1, :hot_rows) AS n;

-- split
ALTER TABLE coupon SPLIT AT (0), (1000);

-- transaction
UPDATE coupon SET uses = uses + 1 WHERE code = :hot;

-- books
SELECT sum(uses) = :commits FROM coupon;
