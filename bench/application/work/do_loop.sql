-- A data migration reads and updates 3,000 rows, one by one.

-- setup
CREATE TABLE member (id bigint PRIMARY KEY, email text NOT NULL UNIQUE, points integer NOT NULL, tier text NOT NULL, profile jsonb NOT NULL);

-- rows member ~6000
${row} ${row | format member%d@example.com} ${int 0 999} ${pick basic} ${json 150 500}

-- run 1 1
DO $$ DECLARE
  earned integer;
BEGIN
  FOR i IN ${int 1 ~3000 | as first} .. ${first | plus ~2999} LOOP
    SELECT points INTO earned FROM member WHERE id = i;
    UPDATE member SET points = earned + i % 7 + 1, tier = CASE WHEN earned > 800 THEN 'gold' ELSE 'basic' END WHERE id = i;
  END LOOP;
END $$;

-- check
SELECT * FROM member;
