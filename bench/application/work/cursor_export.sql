-- An export reads 2,000 rows of a join through a cursor.

-- setup
CREATE TABLE customer (id bigint PRIMARY KEY, name text NOT NULL, address text NOT NULL);
CREATE TABLE invoice (
  id bigint PRIMARY KEY, customer_id bigint NOT NULL REFERENCES customer, total numeric(10, 2) NOT NULL, notes text NOT NULL,
  issued_at timestamptz NOT NULL);

-- rows customer 500
${row} ${text 10 40} ${text 60 200}
-- rows invoice ~8000
${row} ${skewed customer} ${money} ${text 250 600} ${row | time}

-- prepare
UPDATE invoice SET total = ${money} WHERE id = ${any invoice};

-- run 1 1
BEGIN;
DECLARE export NO SCROLL CURSOR FOR
SELECT invoice.*, customer.name, customer.address FROM invoice JOIN customer ON customer.id = invoice.customer_id
WHERE invoice.id BETWEEN ${int 1 ~6000 | as first} AND ${first | plus ~1999} ORDER BY invoice.id;
FETCH ~200 FROM export; FETCH ~200 FROM export; FETCH ~200 FROM export; FETCH ~200 FROM export; FETCH ~200 FROM export;
FETCH ~200 FROM export; FETCH ~200 FROM export; FETCH ~200 FROM export; FETCH ~200 FROM export; FETCH ~200 FROM export;
COMMIT;

-- check
SELECT * FROM invoice;
