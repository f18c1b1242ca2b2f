-- cluster version 7

CREATE SCHEMA "Shop"

CREATE ROLE ann LOGIN SUPERUSER

ALTER ROLE ann SET search_path = 'Shop, PUBLIC'

ALTER SYSTEM SET search_path = 'public, Shop'

CREATE FUNCTION path() RETURNS name[] LANGUAGE sql SET search_path = 'Shop, pg_temp' AS 'SELECT current_schemas(false)'
