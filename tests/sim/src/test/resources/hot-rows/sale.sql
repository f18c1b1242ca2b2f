-- Inserts a sale, which refers to its product, and then lowers the product's stock.

-- schema
CREATE TABLE product (id int PRIMARY KEY, stock bigint NOT NULL CHECK (stock >= 0));
CREATE TABLE sale (id bigserial PRIMARY KEY, product int NOT NULL REFERENCES product, units int NOT NULL);
INSERT INTO product SELECT generate_series(1, :hot_rows), 1000000000000;

-- split
ALTER TABLE product SPLIT AT (0);
ALTER TABLE sale SPLIT AT (0);

-- transaction
BEGIN;
INSERT INTO sale (product, units) VALUES (:hot, :amount);
UPDATE product SET stock = stock - :amount WHERE id = :hot;
COMMIT;

-- books
SELECT count(*) = :commits FROM sale;
SELECT sum(1000000000000 - stock) = (SELECT sum(units) FROM sale) FROM product;
