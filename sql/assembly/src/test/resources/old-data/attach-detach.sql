-- cluster version 2

create table ledger (k int); insert into ledger values (4); create temp table overview (k int) partition by list (k)

alter table overview attach partition ledger for values in (4)

create table journal (k int) partition by list (k); create temp table scratch (k int); create materialized view snapshot as select 5 as k

alter table journal attach partition scratch for values in (1)

alter table journal attach partition snapshot for values in (5)

discard temp; select * from ledger; drop table ledger, journal; drop materialized view snapshot

create table event (id int not null, month int, note text) partition by list (month); create index on event (note); create table event_1 (note text, id int primary key, month int); create index by_note on event_1 (note); create unique index one_note on event_1 (lower(note) desc) include (month) where id > 0; comment on index one_note is 'kept'; comment on table event_1 is 'first'; comment on column event_1.id is 'its key'; insert into event_1 values ('a', 7, 1)

alter table event attach partition event_1 for values in (1); create table event_2 partition of event for values in (2); insert into event values (7, 2, 'a'), (7, 2, 'A')

select indexdef from pg_indexes where tablename = 'event_1' order by indexname; select obj_description('one_note'::regclass), obj_description('event_1'::regclass), col_description('event_1'::regclass, 2)

insert into event values (7, 1, 'b') on conflict do nothing; insert into event values (8, 1, 'A') on conflict do nothing; select * from event_1

select relid, parentrelid, isleaf, level, pg_partition_root(relid) from pg_partition_tree('event_note_idx') order by 4, relid::text; select count(*) from pg_partition_tree('one_note')

alter table event detach partition event_1; select indexdef from pg_indexes where tablename = 'event_1' order by indexname; select obj_description('one_note'::regclass), obj_description('event_1'::regclass), col_description('event_1'::regclass, 2); select * from event_1; select count(*) from event

insert into event_1 values ('b', 7, 1)

insert into event_1 values ('A', 8, 1)

create table shelf (room int, code int, primary key (room, code)) partition by list (room); create table shelf_low (room int not null, code int primary key)

alter table shelf attach partition shelf_low for values in (1, 2)

create table shelf_high (like shelf including all); alter index shelf_high_pkey rename to high_key; alter table shelf attach partition shelf_high for values in (9); select conname from pg_constraint where conrelid = 'shelf_high'::regclass

create table event_rest partition of event default; create unique index on event_rest (id); create table event_3 partition of event for values in (3); insert into event values (1, 3), (1, 3), (1, 4); drop table event_2; insert into event values (1, 2) on conflict do nothing; alter table event detach partition event_3; insert into event values (1, 3) on conflict do nothing; select * from event

alter table event attach partition event_3 for values in (3); select count(*) from event; select indexname from pg_indexes where tablename = 'event_rest' order by 1; drop table event, event_1, shelf, shelf_low

create table trip (km int, mode text) partition by range (km); create table trip_short (junk int, mode text, km int) partition by list (mode); create table trip_foot (junk int, km int, mode text); alter table trip_short attach partition trip_foot for values in ('foot'); create table trip_bike partition of trip_short for values in ('bike'); alter table trip_short drop column junk; create unique index foot_km on trip_foot (km); create index on trip_short (km); comment on table trip_bike is 'two wheels'; grant select on trip_bike to public

alter table trip attach partition trip_short for values from (0) to (5); create table trip_bus partition of trip_short for values in ('bus'); insert into trip values (3, 'foot'), (3, 'bike'), (3, 'bike'), (3, 'bus'), (3, 'foot') on conflict do nothing; select * from trip_foot, trip_bike, trip_bus

select tablename, indexname from pg_indexes where tablename like 'trip%' order by 1, 2; select obj_description('trip_bike'::regclass), has_table_privilege('public', 'trip_bike', 'select')

alter table trip detach partition trip_short; insert into trip_short values ('foot', 3) on conflict do nothing; select tablename, indexname from pg_indexes where tablename like 'trip%' order by 1, 2; select obj_description('trip_bike'::regclass), has_table_privilege('public', 'trip_bike', 'select'); drop table trip, trip_short

create domain positive as int check (value > 0); create table client (id int primary key); insert into client values (40); create table bill (id int generated always as identity, yr int, client int references client deferrable, cents positive default 5, twice int generated always as (yr * 2) stored) partition by list (yr); create table bill_19 partition of bill for values in (2019); insert into bill (yr, client) values (2019, 40); alter table bill add constraint big check (cents > 9) not valid

begin; set constraints all deferred; delete from client

alter table bill detach partition bill_19

rollback; alter table bill detach partition bill_19; select * from bill_19; select conname, convalidated from pg_constraint where conrelid = 'bill_19'::regclass order by 1; select column_name, column_default, domain_name, is_identity from information_schema.columns where table_name = 'bill_19' order by ordinal_position

insert into bill_19 (yr, cents) values (2019, 10)

insert into bill_19 values (2, 2019, 41, 10)

delete from client

update bill_19 set cents = 10; alter table bill attach partition bill_19 for values in (2019); select * from bill

alter table bill detach partition bill_19 finalize

alter table if exists nowhere detach partition bill_19; drop table bill; drop domain positive

create table fare (zone int, cents int) partition by list (zone); create table own_default (zone int, cents int default 1); create table own_null (zone int, cents int not null); create table own_identity (zone int generated always as identity, cents int); create table own_generated (zone int, cents int generated always as (zone) stored); create table own_check (zone int check (zone > 0), cents int); create table own_reference (zone int references client, cents int); create table own_deferrable (zone int, cents int unique deferrable); create table own_grant (like fare); grant select (zone) on own_grant to public; create table own_sequence (like fare); create sequence counter owned by own_sequence.zone; create table referred (zone int primary key, cents int); create table refers (zone int references referred)

alter table fare attach partition own_default for values in (1)

alter table fare attach partition own_null for values in (1)

alter table fare attach partition own_identity for values in (1)

alter table fare attach partition own_generated for values in (1)

alter table fare attach partition own_check for values in (1)

alter table fare attach partition own_reference for values in (1)

alter table fare attach partition own_deferrable for values in (1)

alter table fare attach partition own_grant for values in (1)

alter table fare attach partition own_sequence for values in (1)

alter table fare attach partition referred for values in (1)

create table computed (zone int, cents int generated always as (zone + 1) stored) partition by list (zone)

alter table computed attach partition own_null for values in (1)

alter table computed attach partition own_generated for values in (1)

create table fare1 (zone int not null, cents int); alter table fare attach partition fare1 for values in (1)

create table visit (id integer not null, day int not null) partition by list (day); create sequence visit_id_seq owned by visit.id; create table visit_1 (id integer default nextval('visit_id_seq'::regclass) not null, day int not null); alter table only visit attach partition visit_1 for values in (1); alter table only visit alter id set default nextval('visit_id_seq'::regclass); alter table only visit add primary key (id, day); insert into visit_1 (day) values (1) returning id

alter table only fare add column note text

alter table only fare add check (cents > 0)

alter table only fare drop cents

alter table only fare alter cents type bigint

alter table only fare rename cents to price

alter table only fare alter cents set not null

alter table only fare add foreign key (cents) references client

alter table only visit alter id drop not null

alter table only visit alter id drop default

alter table fare add constraint paid check (cents > 0)

alter table only fare drop constraint paid

alter table only fare rename constraint paid to due

alter table only computed add column note text

create temp table batch on commit delete rows as select 31 as n

select count(*) from batch

create temp table bins (k int) partition by list (k); create temp table emptied (k int) partition by list (k) on commit delete rows; create temp table emptied1 partition of emptied for values in (1) on commit delete rows; insert into emptied values (1)

select count(*) from emptied

create temp table bin5 partition of bins for values in (5) on commit drop

create temp table emptied2 partition of emptied for values in (2)

create temp table bin6 (k int) on commit delete rows

alter table bins attach partition bin6 for values in (6)

insert into bin6 values (6); alter table emptied attach partition bin6 for values in (6); insert into emptied values (1); alter table emptied detach partition emptied1

select count(*) from emptied union all select count(*) from emptied1

create table fare2 partition of fare for values in (2) on commit drop

create table lap (id int, day int) partition by list (day); create table lap_1 (id int unique, day int); insert into lap_1 values (1, 1)

begin isolation level repeatable read; insert into lap_1 values (2, 1); savepoint s; alter table lap attach partition lap_1 for values in (1); rollback to s; alter table lap attach partition lap_1 for values in (1); insert into lap values (1, 1), (2, 1), (3, 1) on conflict do nothing; commit

begin isolation level serializable; alter table lap detach partition lap_1; insert into lap_1 values (3, 1), (4, 1) on conflict do nothing; commit; select * from lap_1 order by id
