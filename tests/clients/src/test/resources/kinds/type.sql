TYPE $schema.$name
----
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE DOMAIN good_mood AS mood CHECK (VALUE > 'sad');
CREATE TYPE $name AS (today good_mood, earlier mood[]);
----
SELECT oid, typowner::regrole, '(glad,{sad})'::$schema.$name FROM pg_type WHERE typname = '$name'
