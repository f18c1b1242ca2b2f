ALTER TABLE purchase ADD CONSTRAINT purchase_customer FOREIGN KEY (customer) REFERENCES customer NOT VALID;
ALTER TABLE purchase VALIDATE CONSTRAINT purchase_customer;
ALTER TABLE customer ADD COLUMN email text;
UPDATE customer SET email = name || '@example.org';
ALTER TABLE customer ALTER COLUMN email SET NOT NULL;
