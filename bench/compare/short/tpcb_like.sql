-- The transaction of pgbench's tpcb-like, from clients on all nodes. The amount is the account's number, so the balances
-- that are read do not depend on the order of the transactions.

-- setup
CREATE TABLE branch (id bigint PRIMARY KEY, balance bigint NOT NULL);
CREATE TABLE teller (id bigint PRIMARY KEY, balance bigint NOT NULL);
CREATE TABLE account (id bigint PRIMARY KEY, balance bigint NOT NULL, filler text NOT NULL);
CREATE TABLE history (teller_id bigint, branch_id bigint, account_id bigint, amount bigint, made_at timestamp);

-- rows branch 10
${row} ${int 0 0}
-- rows teller 100
${row} ${int 0 0}
-- rows account 20000
${row} ${int 0 0} ${text 84 84}

-- run 72 12 prepared
BEGIN;
UPDATE account SET balance = balance + ${any account | as account} WHERE id = ${account};
SELECT balance FROM account WHERE id = ${account};
UPDATE teller SET balance = balance + ${account} WHERE id = ${any teller | as teller};
UPDATE branch SET balance = balance + ${account} WHERE id = ${any branch | as branch};
INSERT INTO history VALUES (${teller}, ${branch}, ${account}, ${account}, CURRENT_TIMESTAMP);
COMMIT;

-- check
SELECT * FROM branch;
SELECT * FROM teller;
SELECT id, balance FROM account;
SELECT teller_id, branch_id, account_id, amount FROM history;
