-- cluster version 2

create table p (a int not null, b text default 'x' check (b <> ''), primary key (a)) partition by range (a)

create table p1 partition of p for values from (0) to (10)

create table p2 (b text constraint p_b_check check (b <> ''), a int not null)

comment on column p2.b is 'moved'

create view of_p2 as select a from p2

alter table p attach partition p2 for values from (10) to (20)

insert into p values (1, 'u'), (2, 'v'), (11, 'u')

select *, col_description('p2'::regclass, 1) from of_p2

create index on p (lower(b)) where a > 0

create unique index on p1 (b)

insert into p values (12, 'v')

create index whole on only p (b desc)

create index of_p1 on p1 (b desc)

create index other on p2 (a)

alter index whole attach partition other

alter index whole attach partition of_p1

alter index whole attach partition of_p1

drop index other

create index of_p2_b on p2 (b desc)

alter index whole attach partition of_p2_b

alter table p2 add constraint p2_unique unique (b)

select indexname, indexdef from pg_indexes where schemaname = 'public' order by 1

select inhrelid::regclass::text, inhparent::regclass from pg_inherits order by 1

select conrelid::regclass::text, conname, conkey, conislocal, conparentid <> 0, pg_get_constraintdef(oid) from pg_constraint where conrelid = 'p1'::regclass or conname = 'p2_unique' order by 1, 2

select pg_get_partition_constraintdef('p1'::regclass)

alter table p2 drop constraint p2_unique

insert into p values (13, 'v')

drop index whole

drop table p1

select indexname from pg_indexes where schemaname = 'public' order by 1
