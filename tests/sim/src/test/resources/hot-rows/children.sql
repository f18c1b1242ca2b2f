-- Inserts a row that refers to a parent, which nobody changes.

-- schema
CREATE TABLE parent (id int PRIMARY KEY, name text NOT NULL);
CREATE TABLE child (id bigserial PRIMARY KEY, parent int NOT NULL REFERENCES parent, amount int NOT NULL);
INSERT INTO parent SELECT generate_series(1, :hot_rows), 'parent';

-- split
ALTER TABLE parent SPLIT AT (0);
ALTER TABLE child SPLIT AT (0);

-- transaction
INSERT INTO child (parent, amount) VALUES (:hot, :amount);

-- books
SELECT count(*) = :commits FROM child JOIN parent ON parent.id = child.parent;
