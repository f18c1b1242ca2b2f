CREATE TABLE half (id int);
INSERT INTO purchase (customer) VALUES (99);
