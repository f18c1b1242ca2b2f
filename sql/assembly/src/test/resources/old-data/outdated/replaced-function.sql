-- cluster version 5

CREATE OR REPLACE FUNCTION norm(s text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT lower(s)';
CREATE TABLE t (s text);
CREATE INDEX by_norm ON t (norm(s));
INSERT INTO t VALUES (' A');
CREATE OR REPLACE FUNCTION norm(s text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT trim(lower(s))'
