-- An import writes 200 contacts by their external ids. Most exist already.

-- setup
CREATE TABLE contact (
  id uuid PRIMARY KEY, external_id bigint NOT NULL UNIQUE, name text NOT NULL, fields jsonb NOT NULL, version integer NOT NULL);

-- rows contact 8000
${row | uuid} ${row} ${text 10 40} ${json 150 500} ${int 1 1}

-- run 1 1
INSERT INTO contact VALUES (${random | uuid}, ${int 1 4000 | as key}, ${text 10 40}, ${json 150 500}, 1),
$[199 199 (${random | uuid}, ${key | plus 37 | as key}, ${text 10 40}, ${json 150 500}, 1)]$
ON CONFLICT (external_id) DO UPDATE SET name = excluded.name, fields = excluded.fields, version = contact.version + 1
RETURNING id, version;

-- check
SELECT * FROM contact;
