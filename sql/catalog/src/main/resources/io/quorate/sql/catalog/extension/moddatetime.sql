CREATE FUNCTION @extschema@.moddatetime() RETURNS trigger COST 1 LANGUAGE c AS 'moddatetime';
