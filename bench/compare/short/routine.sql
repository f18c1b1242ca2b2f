-- A client calls a function that moves money, through a node that does not lead.

-- setup
CREATE TABLE account (id bigint PRIMARY KEY, balance bigint NOT NULL, name text NOT NULL);
CREATE FUNCTION transfer(payer bigint, payee bigint, amount integer) RETURNS bigint LANGUAGE plpgsql AS $$ DECLARE
  available bigint;
BEGIN
  SELECT balance INTO available FROM account WHERE id = payer FOR UPDATE;
  UPDATE account SET balance = balance - amount WHERE id = payer;
  UPDATE account SET balance = balance + amount WHERE id = payee;
  RETURN available - amount;
END $$;

-- rows account 5000
${row} ${int 0 1000} ${text 60 120}

-- run 40 1 prepared
SELECT transfer(${any account}, ${any account}, ${int 1 100});

-- check
SELECT * FROM account;
