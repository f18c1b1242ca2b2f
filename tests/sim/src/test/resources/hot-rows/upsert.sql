-- Adds to a counter that the first transaction creates.

-- schema
CREATE TABLE tally (id int PRIMARY KEY, n bigint NOT NULL);

-- split
ALTER TABLE tally SPLIT AT (0), (2);

-- transaction
INSERT INTO tally VALUES (:hot, 1) ON CONFLICT (id) DO UPDATE SET n = tally.n + 1;

-- books
SELECT sum(n) = :commits FROM tally;
