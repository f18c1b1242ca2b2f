-- The workload tpcb_like, with tables that three nodes lead. So each commit spans several regions.

-- setup
CREATE TABLE branch (id bigint PRIMARY KEY, balance bigint NOT NULL) WITH (leader_zone = 'zone1');
CREATE TABLE teller (id bigint PRIMARY KEY, balance bigint NOT NULL) WITH (leader_zone = 'zone2');
CREATE TABLE account (id bigint PRIMARY KEY, balance bigint NOT NULL, filler text NOT NULL) WITH (leader_zone = 'zone3');
CREATE TABLE history (teller_id bigint, branch_id bigint, account_id bigint, amount bigint, made_at timestamp) WITH (leader_zone = 'zone2');

-- rows branch 10
${row} ${int 0 0}
-- rows teller 100
${row} ${int 0 0}
-- rows account 5000
${row} ${int 0 0} ${text 84 84}

-- run 144 12 prepared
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
