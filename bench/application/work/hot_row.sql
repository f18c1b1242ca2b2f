-- All clients draw invoice numbers without gaps from one row.

-- setup
CREATE TABLE company (
  id bigint PRIMARY KEY, name text NOT NULL, settings jsonb NOT NULL, next_invoice bigint NOT NULL, billed numeric(16, 2) NOT NULL);

-- rows company 1000
${row} ${text 10 40} ${json 200 400} ${int 1 1} ${money}

-- run 300 15
BEGIN;
SELECT name, next_invoice FROM company WHERE id = 7 FOR UPDATE;
UPDATE company SET next_invoice = next_invoice + 1, billed = billed + ${money} WHERE id = 7;
COMMIT;

-- check
SELECT * FROM company;
