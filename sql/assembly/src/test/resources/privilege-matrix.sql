# For PrivilegeMatrixTest: the setup, then below the divider one statement a line.
create role stranger; create role visitor; create role reader; create role writer; create role narrow; create role granter
create role owner; create role heir in role owner; create role aloof noinherit in role owner; create role landlord
create role manager createrole; create role auditor in role pg_read_all_data; create role admin superuser; create role spare
create schema s authorization landlord; create schema other authorization owner; grant create on schema s to owner, writer
grant usage on schema s to visitor, reader, writer, narrow, granter, owner, manager
set role owner
create table s.t (id int primary key, a int, secret text); insert into s.t values (1, 1, 'x'); create index t_a on s.t (a)
create table s.parent (id int primary key); create table s.child (id int references s.parent)
create table s.whole (k int) partition by list (k); create table s.part partition of s.whole for values in (1)
create view s.v as select id, a from s.t; create materialized view s.m as select id from s.t; create sequence s.q
create type s.mood as enum ('ok'); create domain s.positive as int check (value > 0); create type s.pair as (x int)
revoke usage on type s.mood from public; grant usage on type s.mood to writer
grant select on all tables in schema s to reader, stranger; grant select on s.q to reader
grant insert, update, delete, truncate, references on s.t, s.v, s.parent, s.whole to writer; grant usage on s.q to writer
grant select (id, a), insert (id), update (a) on s.t to narrow; grant select (a) on s.v to narrow
grant select, update on s.t, s.q to granter with grant option
reset role
----
# Rows
select * from s.t
select count(*) from s.t
select a from s.t where id = 1
select a from s.t where secret is null
select t from s.t
select a from s.t for update
select 1 from s.t, s.parent for update of t
select 1 where exists (select from s.t)
select * from s.v
select a from s.v
select a from s.v for share
select * from s.m
select * from s.whole
select * from s.part
explain select secret from s.t
declare c cursor for select secret from s.t
insert into s.t values (2, 2, 'y')
insert into s.t (id) values (2)
insert into s.t (id) values (2) returning id
insert into s.t (id) select id + 1 from s.t
insert into s.t (id) values (1) on conflict do nothing
insert into s.t (id) values (1) on conflict (id) do nothing
insert into s.t (id) values (1) on conflict on constraint t_pkey do nothing
insert into s.t (id) values (1) on conflict (id) do update set a = excluded.a
insert into s.t (id) values (1) on conflict (id) do update set secret = 'y'
insert into s.v values (2, 2)
insert into s.whole values (1)
insert into s.part values (1)
update s.t set a = 2
update s.t set a = a + 1
update s.t set secret = 'y'
update s.t set a = 2 from s.parent
update s.v set a = 2
delete from s.t
delete from s.t where id = 1
delete from s.v
with gone as (delete from s.t returning 1) select * from gone
merge into s.t using (values (1)) v (i) on true when matched then update set a = i
merge into s.t using (values (1)) v (i) on id = i when matched then delete
merge into s.t using (values (2)) v (i) on id = i when not matched then insert (id) values (i)
truncate s.t
truncate s.parent cascade
truncate s.part
lock s.t in access share mode
lock s.t in row exclusive mode
lock s.t
lock s.v in access share mode
select * from s.q
select * from pg_authid
select * from pg_roles
# Tables and indexes
create table s.n (a int)
create table n (a int)
create temp table n (a int)
create table s.n as select * from s.t
create temp table n (like s.t)
create table s.n (id int references s.t)
create table s.n (m s.mood)
create table s.n partition of s.whole for values in (2)
create index on s.t (secret)
alter table s.t add column b int
alter table s.t add check (a > 0) not valid
alter table s.t alter a set default 1
alter table s.t rename to u
alter table s.t rename a to b
alter table s.t set schema other
alter table s.t owner to heir
alter table s.whole detach partition s.part
alter index s.t_a rename to t_b
drop index s.t_a
drop table s.t cascade
drop table s.part
reindex table s.t
analyze s.t
comment on table s.t is 'x'
comment on column s.t.a is 'x'
comment on constraint t_pkey on s.t is 'x'
# Other objects
create view s.n as select * from s.t
create or replace view s.v as select id, a from s.t
alter view s.v rename to w
drop view s.v
refresh materialized view s.m
drop materialized view s.m
create sequence s.n
alter sequence s.q owned by s.t.a
alter sequence s.q restart
drop sequence s.q
create type s.n as enum ('a')
alter type s.mood add value 'sad'
alter type s.mood rename to temper
alter type s.pair add attribute y int
alter domain s.positive set not null
drop type s.mood
drop domain s.positive
create schema n
alter schema s rename to n
alter schema other owner to heir
comment on schema s is 'x'
drop schema s cascade
drop schema public
alter database template1 connection limit 5
alter database template1 set work_mem = '8MB'
create extension "uuid-ossp"
checkpoint
listen channel
# Roles and privileges
grant select on s.t to spare
grant all on s.t to spare
grant update (a) on s.t to spare
revoke select on s.t from reader
grant usage on s.q to spare
grant usage on schema s to spare
grant usage on type s.mood to spare
grant create on database template1 to spare
alter default privileges for role owner grant select on tables to spare
create role n
create role n superuser
alter role spare login
alter role reader password 'x'
alter role admin login
alter role reader set work_mem = '8MB'
alter role spare rename to n
drop role spare
grant owner to spare
grant admin to spare
revoke owner from heir
reassign owned by owner to heir
drop owned by reader
set role owner
