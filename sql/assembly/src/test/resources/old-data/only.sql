-- cluster version 2

create table reading (region int, val int) partition by list (region)

create table north partition of reading for values in (7)

create table south partition of reading for values in (8) partition by range (val)

create table south_low partition of south for values from (0) to (100)

insert into reading values (7, 11), (7, 12), (8, 13)

select count(*) from only reading

table only south

select * from only (north) order by val

select * from only reading for update

delete from only reading where val = 11

delete from only reading

delete from only south returning *

update only reading set val = 0

update only south s set val = 1 from north where north.val < s.val

with gone as (delete from only reading returning *) select count(*) from gone

merge into only reading r using (values (11)) v(n) on r.val = n when matched then delete

merge into only reading r using (values (12)) v(n) on r.val = n when matched then delete when not matched then insert values (8, n)

truncate only reading

truncate north, only south

select * from reading order by 1, 2

create view bare as select * from only reading where val > 0 with cascaded check option

create view above as select val from bare

select * from bare for update

update bare set val = 5

delete from above

insert into bare values (7, 14)

select * from reading order by 1, 2

create view whole as select * from reading

update only whole set val = val + 1 where val = 14

update only north set val = val + 1 where val = 15

delete from only south_low where val = 12

select * from reading * order by 1, 2

begin

lock table only reading in share mode

truncate only north

commit

select * from reading order by 1, 2
