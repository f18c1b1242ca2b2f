-- A recursive query walks a tree of 4,000 folders with four children each, of which one has just changed.

-- setup
CREATE TABLE folder (id bigint PRIMARY KEY, parent_id bigint NOT NULL, name text NOT NULL, bytes bigint NOT NULL, details jsonb NOT NULL);
CREATE INDEX ON folder (parent_id);

-- rows folder ~4000
${row} ${row | plus 2 | div 4} ${text 10 40} ${int 0 1000000} ${json 150 400}

-- prepare
UPDATE folder SET bytes = ${int 0 1000000} WHERE id = ${any folder};

-- run 1 1
WITH RECURSIVE tree AS (
  SELECT id, bytes, 0 AS depth FROM folder WHERE id = 1
  UNION ALL
  SELECT folder.id, folder.bytes, depth + 1 FROM tree JOIN folder ON folder.parent_id = tree.id)
SELECT depth, count(*), sum(bytes) FROM tree GROUP BY depth ORDER BY depth;

-- check
SELECT * FROM folder;
