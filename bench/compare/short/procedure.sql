-- A procedure updates 200 rows one by one and commits after every 20, through a node that does not lead.

-- setup
CREATE TABLE account (id bigint PRIMARY KEY, balance bigint NOT NULL, name text NOT NULL);
CREATE PROCEDURE pay_interest(first integer) LANGUAGE plpgsql AS $$ BEGIN
  FOR i IN 1..200 LOOP
    UPDATE account SET balance = balance + 1 WHERE id = first + i;
    IF i % 20 = 0 THEN COMMIT; END IF;
  END LOOP;
END $$;

-- rows account 5000
${row} ${int 0 1000} ${text 60 120}

-- run 2 1
CALL pay_interest(${int 0 4800});

-- check
SELECT * FROM account;
