-- psql 1
SELECT c.oid, n.nspname, c.relname FROM pg_class c LEFT JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.relname OPERATOR(~) '^(app_orders)$'
COLLATE pg_catalog.default AND pg_table_is_visible(c.oid) ORDER BY 2, 3

-- psql 2
SELECT c.relchecks, c.relkind, c.relhasindex, c.relhasrules, c.relhastriggers, c.relrowsecurity, c.relforcerowsecurity, false AS relhasoids,
c.relispartition, '', c.reltablespace, CASE WHEN c.reloftype = 0 THEN '' ELSE c.reloftype::regtype::text END, c.relpersistence, c.relreplident,
am.amname FROM pg_class c LEFT JOIN pg_class tc ON (c.reltoastrelid = tc.oid) LEFT JOIN pg_am am ON (c.relam = am.oid) WHERE c.oid = ':oid'

-- psql 3
SELECT a.attname, format_type(a.atttypid, a.atttypmod), (SELECT pg_get_expr(d.adbin, d.adrelid, true) FROM pg_attrdef d WHERE d.adrelid = a.attrelid
AND d.adnum = a.attnum AND a.atthasdef), a.attnotnull, (SELECT c.collname FROM pg_collation c, pg_type t WHERE c.oid = a.attcollation AND t.oid =
a.atttypid AND a.attcollation <> t.typcollation) AS attcollation, a.attidentity, a.attgenerated FROM pg_attribute a WHERE a.attrelid = ':oid' AND
a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum

-- psql 4
SELECT c2.relname, i.indisprimary, i.indisunique, i.indisclustered, i.indisvalid, pg_get_indexdef(i.indexrelid, 0, true),
pg_get_constraintdef(con.oid, true), contype, condeferrable, condeferred, i.indisreplident, c2.reltablespace FROM pg_class c, pg_class c2, pg_index i
LEFT JOIN pg_constraint con ON (conrelid = i.indrelid AND conindid = i.indexrelid AND contype IN ('p','u','x')) WHERE c.oid = ':oid' AND c.oid =
i.indrelid AND i.indexrelid = c2.oid ORDER BY i.indisprimary DESC, c2.relname

-- psql 5
SELECT r.conname, pg_get_constraintdef(r.oid, true) FROM pg_constraint r WHERE r.conrelid = ':oid' AND r.contype = 'c' ORDER BY 1

-- psql 6
SELECT true as sametable, conname, pg_get_constraintdef(r.oid, true) as condef, conrelid::regclass AS ontable FROM pg_constraint r WHERE r.conrelid =
':oid' AND r.contype = 'f' AND conparentid = 0 ORDER BY conname

-- psql 7
SELECT conname, conrelid::regclass AS ontable, pg_get_constraintdef(oid, true) AS condef FROM pg_constraint c WHERE confrelid IN (SELECT
pg_partition_ancestors(':oid') UNION ALL VALUES (':oid'::regclass)) AND contype = 'f' AND conparentid = 0 ORDER BY conname

-- psql 8
SELECT pol.polname, pol.polpermissive, CASE WHEN pol.polroles = '{0}' THEN NULL ELSE array_to_string(array(select rolname from pg_roles where oid =
any (pol.polroles) order by 1),',') END, pg_get_expr(pol.polqual, pol.polrelid), pg_get_expr(pol.polwithcheck, pol.polrelid), CASE pol.polcmd WHEN 'r'
THEN 'SELECT' WHEN 'a' THEN 'INSERT' WHEN 'w' THEN 'UPDATE' WHEN 'd' THEN 'DELETE' END AS cmd FROM pg_policy pol WHERE pol.polrelid = ':oid' ORDER BY
1

-- psql 9
SELECT oid, stxrelid::regclass, stxnamespace::regnamespace::text AS nsp, stxname, pg_get_statisticsobjdef_columns(oid) AS columns, 'd' = any(stxkind)
AS ndist_enabled, 'f' = any(stxkind) AS deps_enabled, 'm' = any(stxkind) AS mcv_enabled, stxstattarget FROM pg_statistic_ext WHERE stxrelid = ':oid'
ORDER BY nsp, stxname

-- psql 10
SELECT pubname , NULL , NULL FROM pg_publication p JOIN pg_publication_namespace pn ON p.oid = pn.pnpubid JOIN pg_class pc ON pc.relnamespace =
pn.pnnspid WHERE pc.oid =':oid' and pg_relation_is_publishable(':oid') UNION SELECT pubname , pg_get_expr(pr.prqual, c.oid) , (CASE WHEN pr.prattrs IS
NOT NULL THEN (SELECT string_agg(attname, ', ') FROM generate_series(0, array_upper(pr.prattrs::int2[], 1)) s, pg_attribute WHERE attrelid =
pr.prrelid AND attnum = prattrs[s]) ELSE NULL END) FROM pg_publication p JOIN pg_publication_rel pr ON p.oid = pr.prpubid JOIN pg_class c ON c.oid =
pr.prrelid WHERE pr.prrelid = ':oid' UNION SELECT pubname , NULL , NULL FROM pg_publication p WHERE p.puballtables AND
pg_relation_is_publishable(':oid') ORDER BY 1

-- psql 11
SELECT t.tgname, pg_get_triggerdef(t.oid, true), t.tgenabled, t.tgisinternal, CASE WHEN t.tgparentid != 0 THEN (SELECT u.tgrelid::regclass FROM
pg_trigger AS u, pg_partition_ancestors(t.tgrelid) WITH ORDINALITY AS a(relid, depth) WHERE u.tgname = t.tgname AND u.tgrelid = a.relid AND
u.tgparentid = 0 ORDER BY a.depth LIMIT 1) END AS parent FROM pg_trigger t WHERE t.tgrelid = ':oid' AND (NOT t.tgisinternal OR (t.tgisinternal AND
t.tgenabled = 'D')) ORDER BY 1

-- psql 12
SELECT c.oid::regclass FROM pg_class c, pg_inherits i WHERE c.oid = i.inhparent AND i.inhrelid = ':oid' AND c.relkind != 'p' AND c.relkind != 'I'
ORDER BY inhseqno

-- psql 13
SELECT c.oid::regclass, c.relkind, inhdetachpending, pg_get_expr(c.relpartbound, c.oid) FROM pg_class c, pg_inherits i WHERE c.oid = i.inhrelid AND
i.inhparent = ':oid' ORDER BY pg_get_expr(c.relpartbound, c.oid) = 'DEFAULT', c.oid::regclass::text

-- psql 14
SELECT c.relchecks, c.relkind, c.relhasindex, c.relhasrules, c.relhastriggers, c.relrowsecurity, c.relforcerowsecurity, false AS relhasoids,
c.relispartition, array_to_string(c.reloptions || array(select 'toast.' || x from unnest(tc.reloptions) x), ', ') , c.reltablespace, CASE WHEN
c.reloftype = 0 THEN '' ELSE c.reloftype::regtype::text END, c.relpersistence, c.relreplident, am.amname FROM pg_class c LEFT JOIN pg_class tc ON
(c.reltoastrelid = tc.oid) LEFT JOIN pg_am am ON (c.relam = am.oid) WHERE c.oid = ':oid'

-- psql 15
SELECT a.attname, format_type(a.atttypid, a.atttypmod), (SELECT pg_get_expr(d.adbin, d.adrelid, true) FROM pg_attrdef d WHERE d.adrelid = a.attrelid
AND d.adnum = a.attnum AND a.atthasdef), a.attnotnull, (SELECT c.collname FROM pg_collation c, pg_type t WHERE c.oid = a.attcollation AND t.oid =
a.atttypid AND a.attcollation <> t.typcollation) AS attcollation, a.attidentity, a.attgenerated, a.attstorage, a.attcompression AS attcompression,
CASE WHEN a.attstattarget=-1 THEN NULL ELSE a.attstattarget END AS attstattarget, col_description(a.attrelid, a.attnum) FROM pg_attribute a WHERE
a.attrelid = ':oid' AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum

-- pgjdbc 1
SELECT * FROM (SELECT current_database() AS current_database, n.nspname,c.relname,a.attname,a.atttypid,a.attnotnull OR (t.typtype = 'd' AND
t.typnotnull) AS attnotnull,a.atttypmod,a.attlen,t.typtypmod,row_number() OVER (PARTITION BY a.attrelid ORDER BY a.attnum) AS attnum,
nullif(a.attidentity, '') as attidentity,nullif(a.attgenerated, '') as attgenerated,pg_get_expr(def.adbin, def.adrelid) AS
adsrc,dsc.description,t.typbasetype,t.typtype FROM pg_namespace n JOIN pg_class c ON (c.relnamespace = n.oid) JOIN pg_attribute a ON
(a.attrelid=c.oid) JOIN pg_type t ON (a.atttypid = t.oid) LEFT JOIN pg_attrdef def ON (a.attrelid=def.adrelid AND a.attnum = def.adnum) LEFT JOIN
pg_description dsc ON (c.oid=dsc.objoid AND a.attnum = dsc.objsubid) LEFT JOIN pg_class dc ON (dc.oid=dsc.classoid AND dc.relname='pg_class') LEFT
JOIN pg_namespace dn ON (dc.relnamespace=dn.oid AND dn.nspname='pg_catalog') WHERE c.relkind in ('r','p','v','f','m') and a.attnum > 0 AND NOT
a.attisdropped AND n.nspname LIKE 'public' AND c.relname LIKE 'app_orders') c WHERE true ORDER BY nspname,c.relname,attnum

-- pgjdbc 2
SELECT result.TABLE_CAT AS "TABLE_CAT", result.TABLE_SCHEM AS "TABLE_SCHEM", result.TABLE_NAME AS "TABLE_NAME", result.COLUMN_NAME AS "COLUMN_NAME",
result.KEY_SEQ AS "KEY_SEQ", result.PK_NAME AS "PK_NAME"FROM (SELECT current_database() AS TABLE_CAT, n.nspname AS TABLE_SCHEM, ct.relname AS
TABLE_NAME, a.attname AS COLUMN_NAME, (information_schema._pg_expandarray(con.conkey)).n AS KEY_SEQ, con.conname AS PK_NAME,
information_schema._pg_expandarray(con.conkey) AS KEYS, a.attnum AS A_ATTNUM FROM pg_constraint con JOIN pg_class ct ON (con.conrelid = ct.oid) JOIN
pg_namespace n ON (ct.relnamespace = n.oid) JOIN pg_attribute a ON (a.attrelid = ct.oid) WHERE con.contype = 'p' AND n.nspname = 'public' AND
ct.relname = 'app_orders' ) result where result.A_ATTNUM = (result.KEYS).x ORDER BY result.table_name, result.pk_name, result.key_seq

-- pgjdbc 3
SELECT tmp.TABLE_CAT AS "TABLE_CAT", tmp.TABLE_SCHEM AS "TABLE_SCHEM", tmp.TABLE_NAME AS "TABLE_NAME", tmp.NON_UNIQUE AS "NON_UNIQUE",
tmp.INDEX_QUALIFIER AS "INDEX_QUALIFIER", tmp.INDEX_NAME AS "INDEX_NAME", tmp.TYPE AS "TYPE", tmp.ORDINAL_POSITION AS "ORDINAL_POSITION", trim(both
'"' from pg_get_indexdef(tmp.CI_OID, tmp.ORDINAL_POSITION, false)) AS "COLUMN_NAME", CASE tmp.AM_NAME WHEN 'btree' THEN CASE
tmp.I_INDOPTION[tmp.ORDINAL_POSITION - 1] & 1::smallint WHEN 1 THEN 'D' ELSE 'A' END ELSE NULL END AS "ASC_OR_DESC", tmp.CARDINALITY AS "CARDINALITY",
tmp.PAGES AS "PAGES", tmp.FILTER_CONDITION AS "FILTER_CONDITION", tmp.REMARKS AS "REMARKS"FROM (SELECT current_database() AS TABLE_CAT, n.nspname AS
TABLE_SCHEM, ct.relname AS TABLE_NAME, NOT i.indisunique AS NON_UNIQUE, NULL AS INDEX_QUALIFIER, ci.relname AS INDEX_NAME, CASE i.indisclustered WHEN
true THEN 1 ELSE CASE am.amname WHEN 'hash' THEN 2 ELSE 3 END END AS TYPE, (information_schema._pg_expandarray(i.indkey)).n AS ORDINAL_POSITION,
ci.reltuples AS CARDINALITY, ci.relpages AS PAGES, pg_get_expr(i.indpred, i.indrelid) AS FILTER_CONDITION, ci.oid AS CI_OID, i.indoption AS
I_INDOPTION, am.amname AS AM_NAME, d.description AS REMARKS FROM pg_class ct JOIN pg_namespace n ON (ct.relnamespace = n.oid) JOIN pg_index i ON
(ct.oid = i.indrelid) JOIN pg_class ci ON (ci.oid = i.indexrelid) JOIN pg_am am ON (ci.relam = am.oid) LEFT JOIN pg_description d ON (ci.oid =
d.objoid) WHERE true AND n.nspname = 'public' AND ct.relname = 'app_orders') AS tmp ORDER BY "NON_UNIQUE", "TYPE", "INDEX_NAME", "ORDINAL_POSITION"

-- pgjdbc 4
SELECT current_database() AS "PKTABLE_CAT", pkn.nspname AS "PKTABLE_SCHEM", pkc.relname AS "PKTABLE_NAME", pka.attname AS "PKCOLUMN_NAME",
current_database() AS "FKTABLE_CAT", fkn.nspname AS "FKTABLE_SCHEM", fkc.relname AS "FKTABLE_NAME", fka.attname AS "FKCOLUMN_NAME", pos.n AS
"KEY_SEQ", CASE con.confupdtype WHEN 'c' THEN 0 WHEN 'n' THEN 2 WHEN 'd' THEN 4 WHEN 'r' THEN 1 WHEN 'p' THEN 1 WHEN 'a' THEN 3 ELSE NULL END AS
"UPDATE_RULE", CASE con.confdeltype WHEN 'c' THEN 0 WHEN 'n' THEN 2 WHEN 'd' THEN 4 WHEN 'r' THEN 1 WHEN 'p' THEN 1 WHEN 'a' THEN 3 ELSE NULL END AS
"DELETE_RULE", con.conname AS "FK_NAME", pkic.relname AS "PK_NAME", CASE WHEN con.condeferrable AND con.condeferred THEN 5 WHEN con.condeferrable THEN
6 ELSE 7 END AS "DEFERRABILITY" FROM pg_namespace pkn, pg_class pkc, pg_attribute pka, pg_namespace fkn, pg_class fkc, pg_attribute fka, pg_constraint
con, generate_series(1, 32) pos(n), pg_class pkic WHERE pkn.oid = pkc.relnamespace AND pkc.oid = pka.attrelid AND pka.attnum = con.confkey[pos.n] AND
con.confrelid = pkc.oid AND fkn.oid = fkc.relnamespace AND fkc.oid = fka.attrelid AND fka.attnum = con.conkey[pos.n] AND con.conrelid = fkc.oid AND
con.contype = 'f' AND (pkic.relkind = 'i' OR pkic.relkind = 'I') AND pkic.oid = con.conindid AND fkn.nspname = 'public' AND fkc.relname = 'app_orders'
ORDER BY pkn.nspname,pkc.relname, con.conname,pos.n

-- pgjdbc 5
SELECT current_database() AS "PKTABLE_CAT", pkn.nspname AS "PKTABLE_SCHEM", pkc.relname AS "PKTABLE_NAME", pka.attname AS "PKCOLUMN_NAME",
current_database() AS "FKTABLE_CAT", fkn.nspname AS "FKTABLE_SCHEM", fkc.relname AS "FKTABLE_NAME", fka.attname AS "FKCOLUMN_NAME", pos.n AS
"KEY_SEQ", CASE con.confupdtype WHEN 'c' THEN 0 WHEN 'n' THEN 2 WHEN 'd' THEN 4 WHEN 'r' THEN 1 WHEN 'p' THEN 1 WHEN 'a' THEN 3 ELSE NULL END AS
"UPDATE_RULE", CASE con.confdeltype WHEN 'c' THEN 0 WHEN 'n' THEN 2 WHEN 'd' THEN 4 WHEN 'r' THEN 1 WHEN 'p' THEN 1 WHEN 'a' THEN 3 ELSE NULL END AS
"DELETE_RULE", con.conname AS "FK_NAME", pkic.relname AS "PK_NAME", CASE WHEN con.condeferrable AND con.condeferred THEN 5 WHEN con.condeferrable THEN
6 ELSE 7 END AS "DEFERRABILITY" FROM pg_namespace pkn, pg_class pkc, pg_attribute pka, pg_namespace fkn, pg_class fkc, pg_attribute fka, pg_constraint
con, generate_series(1, 32) pos(n), pg_class pkic WHERE pkn.oid = pkc.relnamespace AND pkc.oid = pka.attrelid AND pka.attnum = con.confkey[pos.n] AND
con.confrelid = pkc.oid AND fkn.oid = fkc.relnamespace AND fkc.oid = fka.attrelid AND fka.attnum = con.conkey[pos.n] AND con.conrelid = fkc.oid AND
con.contype = 'f' AND (pkic.relkind = 'i' OR pkic.relkind = 'I') AND pkic.oid = con.conindid AND pkn.nspname = 'public' AND pkc.relname = 'app_orders'
ORDER BY fkn.nspname,fkc.relname,con.conname,pos.n

-- pgjdbc 6
SELECT a.attname, a.atttypid, atttypmod FROM pg_class ct JOIN pg_attribute a ON (ct.oid = a.attrelid) JOIN pg_namespace n ON (ct.relnamespace = n.oid)
JOIN (SELECT i.indexrelid, i.indrelid, i.indisprimary, information_schema._pg_expandarray(i.indkey) AS keys FROM pg_index i) i ON (a.attnum =
(i.keys).x AND a.attrelid = i.indrelid) WHERE true AND n.nspname = 'public' AND ct.relname = 'app_orders' AND i.indisprimary ORDER BY a.attnum

-- pgjdbc 7
SELECT c.oid, a.attnum, a.attname, c.relname, n.nspname, a.attnotnull OR (t.typtype = 'd' AND t.typnotnull), a.attidentity != '' OR
pg_get_expr(d.adbin, d.adrelid) LIKE '%nextval(%' FROM pg_class c JOIN pg_namespace n ON (c.relnamespace = n.oid) JOIN pg_attribute a ON (c.oid =
a.attrelid) JOIN pg_type t ON (a.atttypid = t.oid) LEFT JOIN pg_attrdef d ON (d.adrelid = a.attrelid AND d.adnum = a.attnum) JOIN (SELECT :oid AS oid
, 1 AS attnum UNION ALL SELECT :oid, 2) vals ON (c.oid = vals.oid AND a.attnum = vals.attnum) where c.oid in (:oid)

-- SQLAlchemy 1
SELECT c.oid FROM pg_class c LEFT JOIN pg_namespace n ON n.oid = c.relnamespace WHERE (pg_table_is_visible(c.oid)) AND c.relname = 'app_orders' AND
c.relkind in ('r', 'v', 'm', 'f', 'p')

-- SQLAlchemy 2
SELECT a.attname, format_type(a.atttypid, a.atttypmod), ( SELECT pg_get_expr(d.adbin, d.adrelid) FROM pg_attrdef d WHERE d.adrelid = a.attrelid AND
d.adnum = a.attnum AND a.atthasdef ) AS DEFAULT, a.attnotnull, a.attrelid as table_oid, pgd.description as comment, a.attgenerated as generated,
(SELECT json_build_object( 'always', a.attidentity = 'a', 'start', s.seqstart, 'increment', s.seqincrement, 'minvalue', s.seqmin, 'maxvalue',
s.seqmax, 'cache', s.seqcache, 'cycle', s.seqcycle) FROM pg_sequence s JOIN pg_class c on s.seqrelid = c."oid" WHERE c.relkind = 'S' AND a.attidentity
!= '' AND s.seqrelid = pg_get_serial_sequence( a.attrelid::regclass::text, a.attname )::regclass::oid ) as identity_options FROM pg_attribute a LEFT
JOIN pg_description pgd ON ( pgd.objoid = a.attrelid AND pgd.objsubid = a.attnum) WHERE a.attrelid = :oid AND a.attnum > 0 AND NOT a.attisdropped
ORDER BY a.attnum

-- SQLAlchemy 3
SELECT a.attname FROM pg_attribute a JOIN ( SELECT unnest(ix.indkey) attnum, generate_subscripts(ix.indkey, 1) ord FROM pg_index ix WHERE ix.indrelid
= :oid AND ix.indisprimary ) k ON a.attnum=k.attnum WHERE a.attrelid = :oid ORDER BY k.ord

-- SQLAlchemy 4
SELECT conname FROM pg_constraint r WHERE r.conrelid = :oid AND r.contype = 'p' ORDER BY 1

-- SQLAlchemy 5
SELECT r.conname, pg_get_constraintdef(r.oid, true) as condef, n.nspname as conschema FROM pg_constraint r, pg_namespace n, pg_class c WHERE
r.conrelid = :oid AND r.contype = 'f' AND c.oid = confrelid AND n.oid = c.relnamespace ORDER BY 1

-- SQLAlchemy 6
SELECT i.relname as relname, ix.indisunique, ix.indexprs, a.attname, a.attnum, c.conrelid, ix.indkey::varchar, ix.indoption::varchar, i.reloptions,
am.amname, pg_get_expr(ix.indpred, ix.indrelid), ix.indnkeyatts as indnkeyatts FROM pg_class t join pg_index ix on t.oid = ix.indrelid join pg_class i
on i.oid = ix.indexrelid left outer join pg_attribute a on t.oid = a.attrelid and a.attnum = ANY(ix.indkey) left outer join pg_constraint c on
(ix.indrelid = c.conrelid and ix.indexrelid = c.conindid and c.contype in ('p', 'u', 'x')) left outer join pg_am am on i.relam = am.oid WHERE
t.relkind IN ('r', 'v', 'f', 'm', 'p') and t.oid = :oid and ix.indisprimary = 'f' ORDER BY t.relname, i.relname

-- SQLAlchemy 7
SELECT cons.conname as name, cons.conkey as key, a.attnum as col_num, a.attname as col_name FROM pg_constraint cons join pg_attribute a on
cons.conrelid = a.attrelid AND a.attnum = ANY(cons.conkey) WHERE cons.conrelid = :oid AND cons.contype = 'u'

-- SQLAlchemy 8
SELECT cons.conname as name, pg_get_constraintdef(cons.oid) as src FROM pg_constraint cons WHERE cons.conrelid = :oid AND cons.contype = 'c'

-- SQLAlchemy 9
SELECT pgd.description as table_comment FROM pg_description pgd WHERE pgd.objsubid = 0 AND pgd.objoid = :oid

-- SQLAlchemy 10
SELECT t.typname as "name", format_type(t.typbasetype, t.typtypmod) as "attype", not t.typnotnull as "nullable", t.typdefault as "default",
pg_type_is_visible(t.oid) as "visible", n.nspname as "schema" FROM pg_type t LEFT JOIN pg_namespace n ON n.oid = t.typnamespace WHERE t.typtype = 'd'

-- SQLAlchemy 11
SELECT t.typname as "name", pg_type_is_visible(t.oid) as "visible", n.nspname as "schema", e.enumlabel as "label" FROM pg_type t LEFT JOIN
pg_namespace n ON n.oid = t.typnamespace LEFT JOIN pg_enum e ON t.oid = e.enumtypid WHERE t.typtype = 'e' ORDER BY "schema", "name", e.oid

-- Rails 1
SELECT a.attname, format_type(a.atttypid, a.atttypmod), pg_get_expr(d.adbin, d.adrelid), a.attnotnull, a.atttypid, a.atttypmod, c.collname,
col_description(a.attrelid, a.attnum) AS comment, attidentity, attgenerated FROM pg_attribute a LEFT JOIN pg_attrdef d ON a.attrelid = d.adrelid AND
a.attnum = d.adnum LEFT JOIN pg_type t ON a.atttypid = t.oid LEFT JOIN pg_collation c ON a.attcollation = c.oid AND a.attcollation <> t.typcollation
WHERE a.attrelid = '"app_orders"'::regclass AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum

-- Rails 2
SELECT DISTINCT i.relname, d.indisunique, d.indkey, pg_get_indexdef(d.indexrelid), t.oid, obj_description(i.oid, 'pg_class') AS comment, d.indisvalid
FROM pg_class t JOIN pg_index d ON t.oid = d.indrelid JOIN pg_class i ON d.indexrelid = i.oid LEFT JOIN pg_namespace n ON n.oid = t.relnamespace WHERE
i.relkind IN ('i', 'I') AND d.indisprimary = 'f' AND t.relname = 'app_orders' AND n.nspname = ANY (current_schemas(false)) ORDER BY i.relname

-- Rails 3
SELECT a.attname FROM (SELECT indrelid, indkey, generate_subscripts(indkey, 1) idx FROM pg_index WHERE indrelid = '"app_orders"'::regclass AND
indisprimary) i JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = i.indkey[i.idx] ORDER BY i.idx

-- Rails 4
SELECT t2.oid::regclass::text AS to_table, a1.attname, a2.attname, c.conname, c.confupdtype, c.confdeltype, c.convalidated FROM pg_constraint c JOIN
pg_class t1 ON c.conrelid = t1.oid JOIN pg_class t2 ON c.confrelid = t2.oid JOIN pg_attribute a1 ON a1.attnum = c.conkey[1] AND a1.attrelid = t1.oid
JOIN pg_attribute a2 ON a2.attnum = c.confkey[1] AND a2.attrelid = t2.oid JOIN pg_namespace t3 ON c.connamespace = t3.oid WHERE c.contype = 'f' AND
t1.relname = 'app_orders' AND t3.nspname = ANY (current_schemas(false)) ORDER BY c.conname

-- Rails 5
SELECT conname, pg_get_constraintdef(c.oid, true), c.convalidated FROM pg_constraint c JOIN pg_class t ON c.conrelid = t.oid JOIN pg_namespace n ON
n.oid = c.connamespace WHERE c.contype = 'c' AND t.relname = 'app_orders' AND n.nspname = ANY (current_schemas(false))

-- Rails 6
SELECT attr.attname, nsp.nspname, seq.relname FROM pg_class seq, pg_attribute attr, pg_depend dep, pg_constraint cons, pg_namespace nsp WHERE seq.oid
= dep.objid AND seq.relkind = 'S' AND attr.attrelid = dep.refobjid AND attr.attnum = dep.refobjsubid AND attr.attrelid = cons.conrelid AND attr.attnum
= cons.conkey[1] AND seq.relnamespace = nsp.oid AND cons.contype = 'p' AND dep.classid = 'pg_class'::regclass AND dep.refobjid =
'"app_orders"'::regclass

-- Django 1
SELECT a.attname, NOT (a.attnotnull OR (t.typtype = 'd' AND t.typnotnull)), pg_get_expr(ad.adbin, ad.adrelid), CASE WHEN collname = 'default' THEN
NULL ELSE collname END, a.attidentity != '', col_description(a.attrelid, a.attnum) FROM pg_attribute a LEFT JOIN pg_attrdef ad ON a.attrelid =
ad.adrelid AND a.attnum = ad.adnum LEFT JOIN pg_collation co ON a.attcollation = co.oid JOIN pg_type t ON a.atttypid = t.oid JOIN pg_class c ON
a.attrelid = c.oid JOIN pg_namespace n ON c.relnamespace = n.oid WHERE c.relkind IN ('f', 'm', 'p', 'r', 'v') AND c.relname = 'app_orders' AND
n.nspname NOT IN ('pg_catalog', 'pg_toast') AND pg_table_is_visible(c.oid)

-- Django 2
SELECT s.relname, a.attname FROM pg_class s JOIN pg_depend d ON d.objid = s.oid AND d.classid = 'pg_class'::regclass AND d.refclassid =
'pg_class'::regclass JOIN pg_attribute a ON d.refobjid = a.attrelid AND d.refobjsubid = a.attnum JOIN pg_class tbl ON tbl.oid = d.refobjid AND
tbl.relname = 'app_orders' AND pg_table_is_visible(tbl.oid) WHERE s.relkind = 'S'

-- Django 3
SELECT a1.attname, c2.relname, a2.attname FROM pg_constraint con LEFT JOIN pg_class c1 ON con.conrelid = c1.oid LEFT JOIN pg_class c2 ON con.confrelid
= c2.oid LEFT JOIN pg_attribute a1 ON c1.oid = a1.attrelid AND a1.attnum = con.conkey[1] LEFT JOIN pg_attribute a2 ON c2.oid = a2.attrelid AND
a2.attnum = con.confkey[1] WHERE c1.relname = 'app_orders' AND con.contype = 'f' AND c1.relnamespace = c2.relnamespace AND pg_table_is_visible(c1.oid)

-- Django 4
SELECT c.conname, array(SELECT attname FROM unnest(c.conkey) WITH ORDINALITY cols(colid, arridx) JOIN pg_attribute AS ca ON cols.colid = ca.attnum
WHERE ca.attrelid = c.conrelid ORDER BY cols.arridx), c.contype, (SELECT fkc.relname || '.' || fka.attname FROM pg_attribute AS fka JOIN pg_class AS
fkc ON fka.attrelid = fkc.oid WHERE fka.attrelid = c.confrelid AND fka.attnum = c.confkey[1]), cl.reloptions FROM pg_constraint AS c JOIN pg_class AS
cl ON c.conrelid = cl.oid WHERE cl.relname = 'app_orders' AND pg_table_is_visible(cl.oid)

-- Django 5
SELECT indexname, array_agg(attname ORDER BY arridx), indisunique, indisprimary, array_agg(ordering ORDER BY arridx), amname, exprdef, s2.attoptions
FROM (SELECT c2.relname AS indexname, idx.*, attr.attname, am.amname, CASE WHEN idx.indexprs IS NOT NULL THEN pg_get_indexdef(idx.indexrelid) END AS
exprdef, CASE am.amname WHEN 'btree' THEN CASE (option & 1) WHEN 1 THEN 'DESC' ELSE 'ASC' END END AS ordering, c2.reloptions AS attoptions FROM
(SELECT * FROM pg_index i, unnest(i.indkey, i.indoption) WITH ORDINALITY koi(key, option, arridx)) idx LEFT JOIN pg_class c ON idx.indrelid = c.oid
LEFT JOIN pg_class c2 ON idx.indexrelid = c2.oid LEFT JOIN pg_am am ON c2.relam = am.oid LEFT JOIN pg_attribute attr ON attr.attrelid = c.oid AND
attr.attnum = idx.key WHERE c.relname = 'app_orders' AND pg_table_is_visible(c.oid)) s2 GROUP BY indexname, indisunique, indisprimary, amname,
exprdef, attoptions

-- information_schema 1
SELECT * FROM information_schema.columns WHERE table_schema = current_schema AND table_name = 'app_orders'

-- information_schema 2
SELECT * FROM information_schema.tables WHERE table_name IN ('app_orders', 'app_lines')

-- information_schema 3
SELECT tc.constraint_name, kcu.column_name, ccu.table_name, ccu.column_name, rc.delete_rule FROM information_schema.table_constraints tc JOIN
information_schema.key_column_usage kcu USING (constraint_schema, constraint_name) JOIN information_schema.constraint_column_usage ccu USING
(constraint_schema, constraint_name) LEFT JOIN information_schema.referential_constraints rc USING (constraint_schema, constraint_name) WHERE
tc.table_name = 'app_orders'

-- information_schema 4
SELECT check_clause FROM information_schema.table_constraints JOIN information_schema.check_constraints USING (constraint_schema, constraint_name)
WHERE table_name = 'app_orders'

-- others 1
SELECT * FROM pg_indexes WHERE tablename = 'app_orders'

-- others 2
SELECT attname FROM pg_attribute WHERE attrelid = (SELECT oid FROM pg_class WHERE relname = 'app_orders')
