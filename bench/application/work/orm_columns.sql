-- An ORM reads the columns of one table among 100.

-- setup
DO $$ BEGIN
  FOR i IN 1..100 LOOP
    EXECUTE format('CREATE TABLE model_%s (
      id bigint PRIMARY KEY, name varchar(%s) NOT NULL, state text DEFAULT ''new'', price numeric(10, 2) DEFAULT 0, token uuid,
      version integer NOT NULL DEFAULT 1, details jsonb, created_at timestamptz DEFAULT now())', i, 40 + i);
  END LOOP;
END $$;

-- rows model_1 100
${row} ${text 10 40} ${pick new sold} ${money} ${row | uuid} ${int 1 9} ${json 200 400} ${row | time}

-- run 50 1
SELECT a.attname, format_type(a.atttypid, a.atttypmod), t.typname, a.attnotnull, a.attidentity,
  pg_get_expr(d.adbin, d.adrelid), col_description(c.oid, a.attnum)
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace JOIN pg_attribute a ON a.attrelid = c.oid
  JOIN pg_type t ON t.oid = a.atttypid LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
WHERE n.nspname = 'work_orm_columns' AND c.relname = ${int 1 100 | format model_%d} AND a.attnum > 0 AND NOT a.attisdropped
ORDER BY a.attnum;

-- check
SELECT tablename FROM pg_tables WHERE schemaname = 'work_orm_columns';
