-- Clients on all nodes read single rows by their keys.

-- setup
CREATE TABLE account (id bigint PRIMARY KEY, balance bigint NOT NULL, name text NOT NULL);

-- rows account 5000
${row} ${int 0 1000} ${text 60 120}

-- run 600 12 prepared
SELECT balance, name FROM account WHERE id = ${any account};

-- check
SELECT * FROM account;
