CREATE TYPE mood AS ENUM ('calm', 'busy');
CREATE DOMAIN amount AS numeric(12, 2) CHECK (VALUE >= 0);
CREATE TABLE customer (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, name text NOT NULL, mood mood);
CREATE TABLE purchase (id serial PRIMARY KEY, customer bigint NOT NULL, total amount);
INSERT INTO customer (name) VALUES ('ada'), ('grace');
INSERT INTO purchase (customer, total) VALUES (1, 10), (1, 5), (2, 7);
