-- cluster version 2

create table m (id int, day date not null, note text) partition by range (day); create table m1 partition of m for values from ('2024-01-01') to ('2024-02-01'); create table m2 partition of m for values from ('2024-02-01') to ('2024-03-01')

insert into m values (1, '2024-01-05', 'a'), (2, '2024-02-01', 'b'), (3, '2024-02-29', 'c'); select * from m1; select tableoid::regclass, id from m order by id

insert into m values (4, '2024-03-01', 'd')

insert into m1 values (4, '2024-02-01', 'd')

insert into m1 values (4, '2024-01-31', 'd') returning tableoid::regclass, *; update m set day = '2024-02-02' where id = 4; select tableoid::regclass, id from m where id = 4

update m1 set day = '2024-02-02'

update m2 set note = note || '!' where id > 2; delete from m2 where id = 2; select * from m order by id; select count(*) from only m; select m2 from m2 order by id

create table m3 partition of m for values from ('2024-02-10') to ('2024-03-10')

create table m3 partition of m for values from ('2024-04-10') to ('2024-04-10')

create table m3 partition of m for values in ('2024-04-10')

create table m3 partition of m for values from ('2024-04-10', 1) to (maxvalue)

create table mrest partition of m default; insert into m values (9, '2030-01-01', 'later'); select tableoid::regclass from m where id = 9

create table m4 partition of m default

create table m4 partition of m for values from ('2029-01-01') to (maxvalue)

create table m4 partition of m for values from ('2035-01-01') to (maxvalue); drop table m4, mrest; select id from m order by id

create unique index on m (id)

alter table m add primary key (id, day); alter table m drop column day

alter table m alter column day type text

alter table m rename column day to d; select id from m1

create table l (a text, b int) partition by list (lower(a)); create table lab partition of l for values in ('a', 'b') partition by range (b, a); create table lab1 partition of lab for values from (minvalue, minvalue) to (10, 'b'); create table lab2 partition of lab for values from (10, 'b') to (maxvalue, maxvalue); create table lnull partition of l for values in (null, 'n')

insert into l values ('A', 1), ('b', 10), ('a', 10), ('N', 1), (null, 2), ('b', 9); select tableoid::regclass, * from l order by a, b; select tableoid::regclass, * from lab order by a, b

insert into l values ('a', null)

insert into l values ('c', 1)

insert into lab1 values ('b', 10)

create table lx partition of l for values in ('x', 'n')

create table k (b int, a text); insert into k values (5, 'k'), (6, 'K'); alter table l attach partition k for values in ('k'); select tableoid::regclass, * from l where b in (5, 6) order by b; select * from k order by 1

create table j (a text, b int); insert into j values ('j', 1); alter table l attach partition j for values in ('i')

alter table l detach partition k; select * from k order by b; select count(*) from l; insert into l values ('k', 1)

alter table l detach partition j

truncate lab1; select * from lab order by b; drop table lab; select * from l order by b; drop table l; select * from lnull

create view v as select * from m1; drop table m1

drop table m cascade; select * from v

create table q (a int, b int generated always as (a + 1) stored) partition by list (b)

create table q (a int) partition by list (z)

create table q (a int) partition by list (a, a)

create table q (a int unique, b int) partition by list (b)

create table q (a int) partition by magic (a)

create table q (a int) partition by range ((1))

create table q (a int); create table q1 partition of q for values in (1)

select * from q left join (select 1 as a) s on true; select q.tableoid::regclass from q right join (select 1) s on true

create table s (a int, b text) partition by range (a); create table s1 partition of s for values from (minvalue) to (10) partition by list (b); create table s1x partition of s1 for values in ('x', null); create table s2 partition of s default; select relid, parentrelid, isleaf, level from pg_partition_tree('s'); select relid from pg_partition_ancestors('s1x') as t(relid); select pg_partition_root('s1x'), pg_partition_root('s'), pg_get_partkeydef('s'::regclass)

select relname, relkind, relispartition, pg_get_expr(relpartbound, oid) from pg_class where relname like 's%' and relnamespace = 'public'::regnamespace order by 1; select inhrelid::regclass, inhparent::regclass from pg_inherits where inhparent in ('s'::regclass, 's1'::regclass) order by 1

insert into s values (1, 'x'), (2, 'y')

begin; insert into s values (1, 'x'), (20, 'y'); insert into s (a) values (3) returning tableoid::regclass; savepoint z; drop table s2; select * from s order by a; rollback to z; select * from s2; commit; delete from s where tableoid = 's1x'::regclass; select * from s

create table w (a int, b text, c int); create unique index on w (a, c); create table w1 (b text, c int, a int) partition by list (b); create table w1x (a int, b text, c int); insert into w1x values (1, 'x', 1); alter table w1 attach partition w1x for values in ('x'); create table w1y partition of w1 for values in ('y'); insert into w1 values ('y', 5, 2)

drop table w; create table w (a int, b text, c int) partition by range (a); alter table w attach partition w1 for values from (1) to (10); select tableoid::regclass, * from w order by a; select * from w1 order by a

insert into w values (3, 'z', 3)

create unique index w1y_c on w1y (c); insert into w values (3, 'y', 3), (3, 'x', 3)

insert into w values (4, 'y', 3)

drop index w1y_c; alter table w detach partition w1; select count(*) from w; select tableoid::regclass, * from w1 order by a, b

insert into w1 values ('z', 1, 1)

create table p (id int primary key); create table f (a int, id int references p) partition by list (a); create table f1 (a int, id int references p); alter table f attach partition f1 for values in (1)
