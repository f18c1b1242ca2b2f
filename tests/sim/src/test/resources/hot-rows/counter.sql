-- Adds to a counter, in a statement that is its own transaction.

-- schema
CREATE TABLE counter (id int PRIMARY KEY, n bigint NOT NULL);
INSERT INTO counter SELECT generate_series(1, :hot_rows), 0;

-- split
ALTER TABLE counter SPLIT AT (0), (2);

-- transaction
UPDATE counter SET n = n + 1 WHERE id = :hot;

-- books
SELECT sum(n) = :commits FROM counter;
