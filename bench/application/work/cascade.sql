-- A DELETE cascades through a tree of 4,000 folders with four children each, which is a copy of a tree that stays.

-- setup
CREATE TABLE folder (id bigint PRIMARY KEY, parent_id bigint REFERENCES folder ON DELETE CASCADE, name text NOT NULL, details jsonb NOT NULL);
CREATE INDEX ON folder (parent_id);

-- rows folder ~4000
${row} ${row | plus 3 | div 4} ${text 10 40} ${json 150 400}

-- prepare
INSERT INTO folder SELECT id + ${int 10000 2000000000 | as base}, nullif(parent_id, id) + ${base}, name, details FROM folder WHERE id <= ~4000;

-- run 1 1
DELETE FROM folder WHERE id = ${base | plus 1};

-- check
SELECT * FROM folder;
