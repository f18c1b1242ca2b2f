-- A client locks a row, changes it and commits. Its gateway, the row's leader and the oracle are three different nodes.

-- setup
CREATE TABLE account (id bigint PRIMARY KEY, balance bigint NOT NULL, name text NOT NULL) WITH (leader_zone = 'zone2');

-- rows account 5000
${row} ${int 0 1000} ${text 60 120}

-- run 100 1 prepared
BEGIN;
SELECT balance FROM account WHERE id = ${any account | as account} FOR UPDATE;
UPDATE account SET balance = ${int 0 1000} WHERE id = ${account};
COMMIT;

-- check
SELECT * FROM account;
