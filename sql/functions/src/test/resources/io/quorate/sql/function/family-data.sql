-- Writes FAMILY-functions.tsv, FAMILY-operators.tsv and FAMILY-aggregates.tsv from PostgreSQL 15's own
-- catalog, as catalog-data.sql does for the types that it names: the rows with one of the given types whose
-- implementation is registered. Run in the folder of the data files, in a database without types of its own:
--
--   java ... io.quorate.sql.function.resolve.PrintImplementations > /tmp/implementations.tsv
--   psql -Atq -v names=/tmp/implementations.tsv -v family=range \
--     -v types="'anyrange', 'anymultirange', ..." -f family-data.sql
\pset fieldsep '\t'
create temp table implementations (kind text, name text);
\set copy '\\copy implementations from ' :names
:copy
create temp table procs as
select p.*, coalesce(a.names, '-') args,
  case when prolang = 14 then proname || '(' || coalesce(a.names, '') || ')' else prosrc end
    implementation
from pg_proc p cross join lateral (select string_agg(t.typname, ',' order by n) names,
    bool_or(t.typname in (:types)) ours
  from unnest(proargtypes) with ordinality a(o, n) join pg_type t on t.oid = a.o) a
join pg_type r on r.oid = p.prorettype
where pronamespace = 'pg_catalog'::regnamespace
and (a.ours or r.typname in (:types));
\set file :family '-functions.tsv'
\o :file
select '# Made by family-data.sql, with the columns of functions.tsv';
select p.oid, proname, args, provariadic <> 0, typname, proisstrict, provolatile, proretset,
  implementation
from procs p join pg_type t on t.oid = prorettype where prokind = 'f'
and implementation in (select name from implementations where kind = 'function') order by p.oid;
\set file :family '-aggregates.tsv'
\o :file
select '# Made by family-data.sql, with the columns of aggregates.tsv';
select p.oid, proname, args, provariadic <> 0, typname
from procs p join pg_type t on t.oid = prorettype where prokind = 'a'
and proname in (select name from implementations where kind = 'aggregate') order by p.oid;
\set file :family '-operators.tsv'
\o :file
select '# Made by family-data.sql, with the columns of operators.tsv';
select o.oid, oprname, coalesce(l.typname, '-'), r.typname, t.typname, p.oid, oprcom::oid,
  oprnegate::oid
from pg_operator o join procs p on p.oid = o.oprcode join pg_type r on r.oid = o.oprright
join pg_type t on t.oid = o.oprresult left join pg_type l on l.oid = o.oprleft
where p.implementation in (select name from implementations where kind = 'function')
order by o.oid;
\o
select 'implementations without a row: ', string_agg(name, ' ') from implementations
where kind = 'function' and name not in (select implementation from procs where prokind = 'f')
and name like :'family' || '%';
