-- A client updates twelve rows in one pipeline, in tables that three nodes lead.

-- setup
CREATE TABLE customer (id bigint PRIMARY KEY, points bigint NOT NULL, name text NOT NULL) WITH (leader_zone = 'zone1');
CREATE TABLE product (id bigint PRIMARY KEY, sold bigint NOT NULL, name text NOT NULL) WITH (leader_zone = 'zone2');
CREATE TABLE seller (id bigint PRIMARY KEY, sales bigint NOT NULL, name text NOT NULL) WITH (leader_zone = 'zone3');

-- rows customer 2000
${row} ${int 0 1000} ${text 60 120}
-- rows product 2000
${row} ${int 0 1000} ${text 60 120}
-- rows seller 2000
${row} ${int 0 1000} ${text 60 120}

-- run 32 1 prepared pipeline
UPDATE customer SET points = points + 1 WHERE id = ${any customer};
UPDATE product SET sold = sold + 1 WHERE id = ${any product};
UPDATE seller SET sales = sales + 1 WHERE id = ${any seller};
UPDATE customer SET points = points + 1 WHERE id = ${any customer};
UPDATE product SET sold = sold + 1 WHERE id = ${any product};
UPDATE seller SET sales = sales + 1 WHERE id = ${any seller};
UPDATE customer SET points = points + 1 WHERE id = ${any customer};
UPDATE product SET sold = sold + 1 WHERE id = ${any product};
UPDATE seller SET sales = sales + 1 WHERE id = ${any seller};
UPDATE customer SET points = points + 1 WHERE id = ${any customer};
UPDATE product SET sold = sold + 1 WHERE id = ${any product};
UPDATE seller SET sales = sales + 1 WHERE id = ${any seller};

-- check
SELECT * FROM customer;
SELECT * FROM product;
SELECT * FROM seller;
