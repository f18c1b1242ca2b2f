-- Moves money from a customer's account to a merchant's, and adds a row to the ledger.
-- The merchants have the lowest ids.

-- schema
CREATE TABLE ledger (id bigserial PRIMARY KEY, payer int NOT NULL, payee int NOT NULL, amount int NOT NULL);
CREATE TABLE account (id int PRIMARY KEY, balance bigint NOT NULL);
INSERT INTO account SELECT generate_series(1, :hot_rows), 0;
INSERT INTO account SELECT generate_series(1001, 1000 + :accounts), 0;

-- split
ALTER TABLE account SPLIT AT (0), (1000);

-- transaction
BEGIN;
UPDATE account SET balance = balance - :amount WHERE id = :account;
UPDATE account SET balance = balance + :amount WHERE id = :hot;
INSERT INTO ledger (payer, payee, amount) VALUES (:account, :hot, :amount);
COMMIT;

-- books
SELECT count(*) = :commits FROM ledger;
SELECT sum(balance) = 0 FROM account;
SELECT sum(balance) = (SELECT sum(amount) FROM ledger) FROM account WHERE id < 1000;
