-- Deferred foreign keys
create table team(id int primary key, lead int)
create table person(id int primary key, team int references team deferrable initially deferred, boss int)
alter table team add constraint led foreign key (lead) references person deferrable initially deferred
alter table person add foreign key (boss) references person on update cascade deferrable
select conname, condeferrable, condeferred, pg_get_constraintdef(oid) as d from pg_constraint where contype = 'f'
select constraint_name, is_deferrable, initially_deferred from information_schema.table_constraints where constraint_type = 'FOREIGN KEY'
begin
insert into person values (1, 1)
insert into team values (1, 1)
commit
insert into person values (2, 9)
with t as (insert into team values (2, 2)) insert into person values (2, 2)
begin
insert into person values (3, 9)
commit
select * from person
begin
insert into person values (3, 9)
update person set team = 1 where id = 3
commit
begin
insert into person values (4, 9)
delete from person where id = 4
commit
begin
delete from team where id = 2
commit
begin
delete from team where id = 2
insert into team values (2, null)
commit
begin
update team set id = 5 where id = 2
update person set team = 5 where team = 2
commit
begin
delete from person where id = 2
delete from team where id = 5
commit
-- A savepoint brings back a violation that was checked, and undoes a mode
begin
insert into person values (6, 6)
savepoint s
insert into team values (6, 6)
set constraints all immediate
rollback to s
insert into person values (7, 6)
commit
begin
savepoint s
insert into person values (6, 6)
rollback to s
commit
begin
insert into person values (6, 6)
set constraints led immediate
set constraints person_team_fkey immediate
rollback
begin
set constraints all immediate
insert into person values (6, 6)
rollback
begin
insert into person values (6, null, 7)
rollback
begin
set constraints public.person_boss_fkey deferred
insert into person values (6, null, 7)
insert into person values (7, null, 6)
update person set id = 8, boss = 9 where id = 7
insert into person values (9)
commit
select * from person
begin
insert into person values (10, null, 11)
rollback
begin
set constraints team_pkey deferred
rollback
begin
set constraints missing immediate
rollback
set constraints all deferred
-- Only NO ACTION waits
create table badge(person int references person on delete restrict deferrable initially deferred, team int references team on delete cascade deferrable initially deferred)
insert into team values (20)
insert into badge values (3, 20)
begin
delete from person where id = 3
rollback
begin
delete from team where id = 20
select * from badge
rollback
-- Schema changes keep the timing, and wait for violations
begin
insert into person values (30, 30)
create table unrelated(a int)
alter table person add note text
rollback
begin
insert into person values (30, 30)
create table unrelated(a int)
commit
alter table person add note text default 'x'
alter table person alter team type bigint
alter table person rename to member
alter table team rename constraint led to headed
alter table member add mentor int constraint mentored references member deferrable initially deferred
alter table member drop constraint person_boss_fkey
alter table member add constraint bossed foreign key (boss) references member deferrable initially deferred
alter table badge drop constraint badge_team_fkey
select conname, condeferrable, condeferred from pg_constraint where contype = 'f'
begin
insert into member(id, team, boss, mentor) values (30, 30, 31, 31)
insert into team values (30, 31)
insert into member(id) values (31)
commit
truncate team
truncate team, member, badge
select count(*) from member
create table wrong(a int unique not deferrable initially deferred)
-- Indexes on the text of JSONB
create table zone(id int not null, name text, spec jsonb)
insert into zone values (1, 'a', '{"a": 1, "b": [2]}'), (2, 'b', null), (3, 'c', null)
create unique index on zone(md5(spec::text))
insert into zone values (4, 'd', '{"a":1,"b":[2]}')
insert into zone values (4, 'd', '{"b": [3], "a": 1}')
select id from zone where md5(spec::text) = md5('{"a": 1, "b": [2]}')
-- Single statements
select name from zone where name ~>~ 'a' and name ~<=~ 'c'
select name from zone order by name using ~>~ limit 1
select timestamptz '2024-01-01 00:00:00 +0000' = '2024-01-01 01:00:00 +0100' as same
create unique index zone_id on zone(id)
create table record(zone int references zone(id))
drop index zone_id
drop index zone_id cascade
insert into record values (77)
insert into zone(id) values (1)

-- A generated column may qualify the columns of its table
create table confirmed(a int, b int, least_of int generated always as (least(confirmed.a, confirmed.b)) stored)
alter table confirmed add column if not exists twice int generated always as (confirmed.a * 2) stored
insert into confirmed(a, b) values (2, 1)
select * from confirmed
