-- A client reads twelve rows in one pipeline, from tables that three nodes lead.
-- It reads only numbers, because pgjdbc ends a pipeline after a query whose rows have no bounded size.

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

-- run 60 1 prepared pipeline
SELECT points FROM customer WHERE id = ${any customer};
SELECT sold FROM product WHERE id = ${any product};
SELECT sales FROM seller WHERE id = ${any seller};
SELECT points FROM customer WHERE id = ${any customer};
SELECT sold FROM product WHERE id = ${any product};
SELECT sales FROM seller WHERE id = ${any seller};
SELECT points FROM customer WHERE id = ${any customer};
SELECT sold FROM product WHERE id = ${any product};
SELECT sales FROM seller WHERE id = ${any seller};
SELECT points FROM customer WHERE id = ${any customer};
SELECT sold FROM product WHERE id = ${any product};
SELECT sales FROM seller WHERE id = ${any seller};

-- check
SELECT * FROM customer;
SELECT * FROM product;
SELECT * FROM seller;
