-- Type changes under stored expressions
create table t(a int, b int, c int check (round(c) <= 2), d int check (d % 2 = 0), e numeric(3, 1) default '1.5', f bool default 't', g int generated always as (b / 2) stored)
create table u(a int, c int)
create view v as select round(x.a) as e, u.c from t x, u
alter table t alter a type numeric(5, 1)
alter table t alter b type numeric(5, 1)
alter table t alter d type numeric(5, 1)
alter table t alter c type numeric(5, 1)
alter table t alter e type int, alter f type text
insert into t(c) values (2.4) returning c, e, f
alter table t rename to "T"
select count(*) from v, pg_catalog.generate_series(1, 1)
select relname from pg_class where lower(relname) = 't'
alter table u rename to u
create table copied as select c from "T"
-- Added functions in definitions
create table doc(id int primary key, body jsonb check (jsonb_typeof(body) = 'object'), tags text[] check (tags <@ array['a', 'b']) check (tags <> '{}'), token text default md5(random()::text), at timestamptz default clock_timestamp(), n int generated always as ((body ->> 'n')::int) stored, sub text generated always as (body ->> 's') stored, ends timestamptz default now() + interval '1 day')
insert into doc(id, body, tags) values (1, '{"n": 3, "s": [1,2]}', '{a}'), (2, '{"n": 4}', '{b}')
insert into doc(id, body) values (3, '[]')
insert into doc(id, tags) values (3, '{c}')
select count(distinct token), sum(n), max(sub), bool_and(at <= clock_timestamp()) from doc
create view odd as select tags || null::text as a, array[null, id] = array[null, 1] as b, btrim(' a', '') as c, array_to_string(array[true], ',') as d, jsonb_build_array(id::float8) as e, substr('abc'::bytea, 0, 2) as f from doc
select * from odd
-- Indexes without entries
create index by_body on doc using gin (body jsonb_path_ops) where id > 0
create index on doc using gin (tags)
create index on doc ((tags[1]))
create unique index on doc using gin (tags)
alter table doc add extra int
alter table doc rename tags to labels
update doc set extra = 1 where id > 0 and body = '{"n": 4}'
select id from doc where id > 0 and body @> '{"n": 3}' and labels && '{a}'
select indexdef from pg_indexes where indexname in ('by_body', 'doc_tags_idx')
drop index doc_tags_idx, doc_tags_idx1
-- Materialized views
create table sale(k int, price numeric(5, 2))
insert into sale values (1, 1.25), (1, 2), (2, 3)
create materialized view total(k, amount) as select k, sum(price) from sale group by k
create materialized view top as select max(amount) from total with no data
create materialized view if not exists top as select 1 with no data
create view over_top as select * from top
create unique index on total(k)
select * from over_top
insert into sale values (3, 9)
select * from total
refresh materialized view concurrently total
refresh materialized view top
select * from over_top
refresh materialized view sale
insert into total values (5, 5)
delete from total
truncate total
drop table top
drop materialized view sale
alter table total add x int
alter table sale alter price type numeric(9, 2)
drop table sale
drop materialized view total
alter table sale rename price to cost
alter materialized view total rename to sums
begin
delete from sale where k = 1
refresh materialized view sums
select * from sums
rollback
select * from sums
refresh materialized view top with no data
select matviewname, ispopulated, hasindexes from pg_matviews
select viewname from pg_views where schemaname = 'public'
create materialized view one as select 1
drop materialized view if exists one, missing
drop table sale cascade
select relname from pg_class where relname ~ '^(sums|top|over_top|one)'
-- Sequences, grants and strings
create sequence s
select setval('s', 101)
alter sequence s increment by 50
select nextval('s') as a, nextval('s') as b
alter sequence s increment 0
revoke usage on schema public from public
grant all on schema public to public
set standard_conforming_strings = off
select 'a\tb\\' as a, E'\\n' as b, $$\n$$ as c, text'\101' as d
select 'it\'s' -- refused
reset standard_conforming_strings
select 'a\tb'
-- Expressions
create table w(c char(3), t text, r real, at timestamp(0))
insert into w values ('a', 'b ', 1, '1990-01-01 00:00:00.5') returning at
select coalesce(c, t) as a, coalesce(t, c) as b, case when r > 1 then c else 'x ' end as c, coalesce(c, '') || '|' as d, length(coalesce(c, t)) as e, concat(least(c, t), '|') as f, c::bytea as g from w
select case when r > 0 then c else t end as a, case when r > 0 then t else c end || '|' as b, lag(c, 0, 'x') over () as c from w
select coalesce(c, '') from w where coalesce(c, '') = 'a' and coalesce(c, t) = c and coalesce(c, t) in (select 'a') group by 1 order by 1
select count(*) from (select distinct case when g = 1 then c else 'a' end from w, generate_series(1, 2) g) s
select distinct coalesce(c, 'a') from w order by 1
select to_jsonb(x) from (select row(c) as x from w) s
update w set t = coalesce(c, '') returning t
select N'a ' as a, N'a ' = 'a' as b, length(N'a  ') as c, N'a ' || '|' as d, concat(N'a ', '|') as e, N' ' as f
create table town(id int, name varchar(20), code char(4), note text default N'none ')
insert into town(id, name, code) values (1, N'Leith ', N'a ')
insert into town values (2, N'Ghent', N'b', 'x '), (3, n'Leith  ', 'c', N'y '), (4, 'Ayr ', N'd ', null)
update town set note = N'z ' where name = N'Ghent '
select id, '[' || name || ']' as name, code, '[' || note || ']' as note from town
select id from town where name in (N'Leith ', N'Ghent')
select '1'::jsonb -> 0 as a, '"x"'::jsonb ->> -1 as b, '{}'::jsonb -> 0 as c, '[5]'::jsonb -> 0 as d
select '1e-60'::real
update w set r = '1e-60'
select stddev(x)::text from (values (1), ('NaN'::float8)) v(x)
select stddev(x), corr(x, x) from (values (1), (2::float8)) v(x)
select to_char(1, '9V9' || left(t, 0)) from w
select to_char(1.5, '990.00FM')
set timezone = 'Europe/Paris'
select to_char(at, 'TZH:TZM') as a, ('2020-07-01 12:00 CET' || left(t, 0))::timestamptz as b from w
select '1990-01-01 00:00:00.5'::timestamp(0) as a, '2020-01-01 00:00:00.5'::timestamptz(0) as b, null::timestamp(0) as c
select time '00:00:00.0000006' = '00:00:00.000001' as a, timestamp '2020-01-01 00:00:00.0000006' = '2020-01-01 00:00:00.000001' as b
select to_timestamp('2020 1.26', 'YYYY SS.FF1') as a, interval '1.26' second(1) as b, interval '0.0000006 s' as c
select '90'::text::interval minute
select pg_typeof(count(*)) as a, pg_typeof(now()) as b, pg_typeof(array[1.5]) as c, array_dims(array[[1], [2]]) from w
create table kept(id int, f float8, c char(4) check (c like 'a___'), x text check (x like '_'), j jsonb, fi int generated always as (f::int) stored, fa int generated always as (f) stored, fr float8 generated always as (round(f)) stored, jt text generated always as (j::text) stored)
insert into kept(id, f, c, x, j) values (1, 2.5, 'a', '😀', '{"a":[1,2]}'), (2, null, null, null, null)
select * from kept
alter table kept alter c type char(6)
create materialized view kept_rows as select f::int as a, round(f) as b, j->>'a' as d, concat(c, '|') as e, x like '_' as g, c like 'a' as h, octet_length(c) as i from kept with no data
refresh materialized view kept_rows
select * from kept_rows
create view rate as select 1.5 as n
create materialized view kept_rate as select * from rate with no data
refresh materialized view kept_rate
create or replace view rate as select 1.2345 as n
refresh materialized view kept_rate
select n > 1.2 as unrounded from kept_rate
create table node(id serial, root int)
create table leaf(id serial, node int)
insert into node(id, root) values (nextval('node_id_seq'), currval('node_id_seq')) returning *
insert into leaf(node) values (currval('node_id_seq')) returning *
insert into node(root) values (currval('node_id_seq'))
insert into node values (default, lastval())
insert into node(root, id) values (currval('node_id_seq'), nextval('node_id_seq'))
select interval '1 mon' intersect select interval '30 days'
set timezone = 'America/New_York'
select timestamptz '2024-03-09 17:00Z' + case id when 1 then interval '24 hours' else interval '1 day' end as t from kept
