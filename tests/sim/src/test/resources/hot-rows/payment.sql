-- A payment like that of TPC-C, as a function, with one warehouse and its ten districts.

-- schema
CREATE TABLE receipt (warehouse int, district int, customer int, amount int, note text);
CREATE TABLE warehouse (id int PRIMARY KEY, name text NOT NULL, paid bigint NOT NULL);
CREATE TABLE district (id int PRIMARY KEY, name text NOT NULL, paid bigint NOT NULL);
CREATE TABLE customer (id int PRIMARY KEY, balance bigint NOT NULL);
INSERT INTO warehouse SELECT generate_series(1, :hot_rows), 'warehouse', 0;
INSERT INTO district SELECT generate_series(1, 10 * :hot_rows), 'district', 0;
INSERT INTO customer SELECT generate_series(1001, 1000 + :accounts), 0;
CREATE FUNCTION payment(w int, d int, c int, amount int) RETURNS bigint LANGUAGE plpgsql AS $$
  DECLARE
    warehouse_name text;
    district_name text;
    remaining bigint;
  BEGIN
    UPDATE warehouse SET paid = paid + amount WHERE id = w RETURNING name INTO warehouse_name;
    UPDATE district SET paid = paid + amount WHERE id = d RETURNING name INTO district_name;
    UPDATE customer SET balance = balance - amount WHERE id = c RETURNING balance INTO remaining;
    INSERT INTO receipt VALUES (w, d, c, amount, warehouse_name || ' ' || district_name);
    RETURN remaining;
  END $$;

-- split
ALTER TABLE warehouse SPLIT AT (0);
ALTER TABLE district SPLIT AT (0);
ALTER TABLE customer SPLIT AT (0);

-- transaction
SELECT payment(:hot, :part, :account, :amount);

-- books
SELECT count(*) = :commits FROM receipt;
SELECT sum(paid) = (SELECT sum(amount) FROM receipt) FROM warehouse;
SELECT sum(paid) = (SELECT sum(amount) FROM receipt) FROM district;
SELECT -sum(balance) = (SELECT sum(amount) FROM receipt) FROM customer;
