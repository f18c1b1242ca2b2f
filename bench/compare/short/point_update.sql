-- Clients on all nodes update single rows, outside a transaction block.

-- setup
CREATE TABLE account (id bigint PRIMARY KEY, balance bigint NOT NULL, name text NOT NULL);

-- rows account 5000
${row} ${int 0 1000} ${text 60 120}

-- run 200 12 prepared
UPDATE account SET balance = balance + ${int 1 100} WHERE id = ${any account};

-- check
SELECT * FROM account;
