-- Records PostgreSQL 15's text and binary forms for WireFormsTest. In this folder, run:
--
--   psql -XAtq -f wire-forms.sql > wire-forms.tsv
\echo '# Made by wire-forms.sql: type, input, oid, typmod, text form, binary form'
set timezone = 'UTC';

create function pg_temp.forms(type text, input text) returns text language plpgsql as $$
declare
  declared record;
  forms text;
begin
  execute format('create temp table sample as select %L::%s v', input, type);
  select atttypid, atttypmod, typsend into declared
    from pg_attribute join pg_type t on t.oid = atttypid
    where attrelid = to_regclass('sample') and attnum = 1;
  execute format('select concat_ws(chr(9), v, encode(%s(v), ''hex'')) from sample', declared.typsend) into forms;
  drop table sample;
  return concat_ws(chr(9), type, input, declared.atttypid, declared.atttypmod, forms);
end $$;

-- A semicolon separates the inputs of a type.
select pg_temp.forms(type, input) from (values
  ('bool', 'yes;off'),
  ('int2', '0;258;-2;32767;-32768'),
  ('int4', '0;16909060;-2;2147483647;-2147483648'),
  ('int8', '0;72623859790382856;-2;9223372036854775807;-9223372036854775808'),
  ('float4', '0;-0;0.3;-2.25;765432.1;1e6;1e15;1e-45;3.4028235e38;nan;inf;-inf'),
  ('float8', '0;-0;0.3;0.7999999999999999;987654321.1234567;1e14;1e15;1e200;5e-324;1.7976931348623157e308;nan;inf;-inf'),
  ('numeric', '0;-0;0.000;7;-7.0;0.7;0.0007;0.00007;9999;10000;99999999;1e8;-54321.09876;7e30;7e-30;nan;inf;-inf'),
  ('numeric', '123456789012345678901234567.890123456789012345678901'),
  ('numeric(9,3)', '7;0.0005;-9.9995'),
  ('text', '; padded ;größe;€;𝄞;back\slash;o''clock'),
  ('varchar(4)', 'ab;abcdef'),
  ('char(4)', ';ab'),
  ('"char"', ';r'),
  ('name', 'orders'),
  ('bytea', '\x;\x00;\x80ff0001'),
  ('date', '1999-12-31;2000-01-01;1970-01-01;2028-02-29;0001-01-01;0001-12-31 BC;4714-11-24 BC;5874897-12-31;infinity;-infinity'),
  ('time', '00:00;07:08:09.01;23:59:59.999999;24:00'),
  ('timetz', '00:00+00;07:08:09.01-03:30;24:00+15:59'),
  ('timestamp', '2000-01-01;1999-12-31 23:59:59.999999;2028-02-29 07:08:09.01;0001-01-01 BC;294276-12-31 23:59:59.999999;infinity;-infinity'),
  ('timestamptz', '2000-01-01 00:00+00;2028-06-01 07:08+05:45;1850-01-01 00:00+00;0100-01-01 00:00+00 BC;infinity;-infinity'),
  ('interval', '0;1 us;-2 s;3 days;-3 days;2 mons -3 days;-2 mons 3 days;3 days -2 s;5 years 4 mons 3 days 02:01:00.5;178000000 years'),
  ('uuid', '00000000-0000-0000-0000-000000000000;F0E1D2C3-B4A5-9687-8879-6A5B4C3D2E1F'),
  ('json', 'null;"s";{"z":0,  "k": [true]}'),
  ('jsonb', 'null;"s";{};3e3;{"z":0,  "k": [true,1.10]}'),
  ('oid', '0;4294967295'),
  ('xid', '77'),
  ('pg_lsn', '1/FF'),
  ('regtype', 'int8;varchar'),
  ('bit(3)', '110'),
  ('varbit', ';01;1000000011'),
  ('inet', '192.0.2.1;192.0.2.1/24;2001:db8::1;2001:db8::/32'),
  ('cidr', '192.0.2.0/24'),
  ('macaddr', '02:00:5e:10:20:ff'),
  ('macaddr8', '02:00:5e:10:20:30:40:ff'),
  ('money', '12.34;-5'),
  ('int4range', 'empty;(,);[3,8];(,8);[3,)'),
  ('int4multirange', '{};{[1,2),[5,9)}'),
  ('tsvector', 'b:2A,3 a'),
  ('tsquery', 'a & !b:*'),
  ('int2vector', '3 1'),
  ('oidvector', '23 25'),
  ('bool[]', '{f,t}'),
  ('int4[]', '{};{NULL,7};{{1,2,3},{4,5,6}};[-1:0]={7,8}'),
  ('int8[]', '{-7,NULL}'),
  ('float8[]', '{nan,0.3}'),
  ('numeric[]', '{NULL,7.10}'),
  ('text[]', '{"",NULL,"null","two words","\"","\\"}'),
  ('name[]', '{id,total}'),
  ('bytea[]', '{"\\x00ff"}'),
  ('date[]', '{-infinity,2028-02-29}'),
  ('timestamptz[]', '{2028-06-01 07:08+02}'),
  ('interval[]', '{-2 mons,3 days}'),
  ('uuid[]', '{f0e1d2c3-b4a5-9687-8879-6a5b4c3d2e1f}')
) samples (type, inputs), string_to_table(inputs, ';') input;
