-- The transaction of pgbench's tpcb-like, with one branch and its ten tellers.

-- schema
CREATE TABLE history (tid int, bid int, aid int, delta int, mtime timestamp);
CREATE TABLE branches (bid int PRIMARY KEY, bbalance bigint, filler char(88));
CREATE TABLE tellers (tid int PRIMARY KEY, tbalance bigint, filler char(84));
CREATE TABLE accounts (aid int PRIMARY KEY, abalance bigint, filler char(84));
INSERT INTO branches SELECT generate_series(1, :hot_rows), 0;
INSERT INTO tellers SELECT generate_series(1, 10 * :hot_rows), 0;
INSERT INTO accounts SELECT generate_series(1001, 1000 + :accounts), 0, '';

-- split
ALTER TABLE branches SPLIT AT (0);
ALTER TABLE tellers SPLIT AT (0);
ALTER TABLE accounts SPLIT AT (0);

-- transaction
BEGIN;
UPDATE accounts SET abalance = abalance + :amount WHERE aid = :account;
SELECT abalance FROM accounts WHERE aid = :account;
UPDATE tellers SET tbalance = tbalance + :amount WHERE tid = :part;
UPDATE branches SET bbalance = bbalance + :amount WHERE bid = :hot;
INSERT INTO history VALUES (:part, :hot, :account, :amount, CURRENT_TIMESTAMP);
COMMIT;

-- books
SELECT count(*) = :commits FROM history;
SELECT sum(abalance) = (SELECT sum(delta) FROM history) FROM accounts;
SELECT sum(tbalance) = (SELECT sum(delta) FROM history) FROM tellers;
SELECT sum(bbalance) = (SELECT sum(delta) FROM history) FROM branches;
