-- A client sends four reads and four updates in one pipeline, through a node that does not lead.

-- setup
CREATE TABLE account (id bigint PRIMARY KEY, balance bigint NOT NULL, name text NOT NULL);

-- rows account 5000
${row} ${int 0 1000} ${text 60 120}

-- run 30 1 prepared pipeline
SELECT balance FROM account WHERE id = ${any account};
SELECT balance FROM account WHERE id = ${any account};
SELECT balance FROM account WHERE id = ${any account};
SELECT balance FROM account WHERE id = ${any account};
UPDATE account SET balance = balance - ${int 1 100 | as first} WHERE id = ${any account};
UPDATE account SET balance = balance + ${first} WHERE id = ${any account};
UPDATE account SET balance = balance - ${int 1 100 | as second} WHERE id = ${any account};
UPDATE account SET balance = balance + ${second} WHERE id = ${any account};

-- check
SELECT * FROM account;
