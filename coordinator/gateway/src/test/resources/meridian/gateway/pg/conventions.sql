create table t(id int, b boolean, f float8, r real, n numeric, c char(4), v varchar, x text, j jsonb, y bytea, ts timestamp, tz timestamptz)
insert into t values (1, true, 5, 0.15, 100, 'a', 'a ', 'a ', '{"a":1,"b":2}', '\x00ff', '2024-01-02 03:04:05.5', '2024-03-09 17:00Z'), (2, false, -2.5, 9.8, 1.15, null, 'b', 'a😀', '7', null, null, null)
alter table t add g1 text generated always as (b::text || f::text || n::text) stored, add g2 text generated always as (b) stored, add g3 text generated always as (y::text) stored, add g4 numeric generated always as (extract(second from ts)) stored
alter table t add g5 text generated always as (right(x, 1) || (f * 0.1 + 0.2)::text || coalesce(c, 'zz')) stored, add g6 boolean generated always as (j = '{"b":2,"a":1}' and r > 0.15) stored, add g7 text generated always as (regexp_replace(x, 'a|a ', 'Z')) stored, add g8 numeric(9,2) generated always as (1000 * power(n / n * 1.15, 3)) stored
create unique index on t ((b::text))
select * from t where b::text in ('true', 'false')
alter table t add z text generated always as (to_char(f, '999')) stored
alter table t add z text generated always as (concat(b, f)) stored
alter table t add z date generated always as (tz::date) stored
alter table t add z timestamptz generated always as (now()) stored
create table d(n int check (to_char(n, 'FM990.99') = '5.'), a text default to_char(date '2024-03-05', 'FMMM/DD'), b text default concat(true, 5::float8), i int default 2.5::float8, j jsonb default jsonb_build_array(5::float8), e time(0))
insert into d(n) values (5) returning *
insert into d(n) values (6)
insert into d(e) values ('23:59:59.9')
select '23:59:59.9'::time(0)
select '23:59:58.9'::time(0) as a
create view v as select f::int as a, x like 'a_' as b, 'a😀' like c::text || '_' as c, concat(coalesce(c, 'zz'), '|') as d, to_char(ts, 'TZH') as e, j -> 0 as f from t
select * from v
create view huge as select f * 1e308::float8 as a from t
select * from huge
create view even as select concat(coalesce(c, 'none'), '|') as a, coalesce(c, 'none') as b, case when id = 1 then 'abcd' else c end as d, greatest(c, 'aaaa') as e from t
select *, b = 'a' as f from even
create view ragged as select coalesce(c, 'zz') from t
select c = v as a, c = x as b, 'a'::char(4) = v as d, c in (select x from t) as e, c = 'a ' as f from t
select c from t union all select v from t
select v from t union all select c from t
select array[c, v] from t
select array[10, 2.5] as a
select round(1.2345, id + 1)::text as a, trunc(n, id) as b, round(15.5, -id)::text as c from t
select round(f, 1) from t
create view recent as select id from t where tz > timestamp '2024-03-09 15:00'
create table span(a timestamptz, b timestamptz, check (b = a + interval '1 day'))
set timezone = 'America/New_York'
select * from recent
insert into span values ('2024-03-09 12:00', '2024-03-10 12:00')
select tz + (0 * id * interval '1 day' + 24 * id * interval '1 hour') as a, tz + (interval '1 day' - interval '2 hours') as b, tz + id * interval '1 day -2 hours' as c, coalesce(tz - tz, interval '0') + interval '1 hour' > interval '5 minutes' as d from t
create view dice as select id, random() as r from t
select count(distinct r) from generate_series(1, 5) g left join dice on id <= g
create view once as select (select random()) from t
select (select id from (select 9 as "ID") i) as a from t
select id, "ID", s.id as a, s."ID" as b from (select 1 as id, 2 as "ID") s
select * from (select 1 as id) a natural join (select 2 as "ID") b
with q as (select 1 as a), "Q" as (select 2 as a) select * from q
create table numbered(id serial, a int, b int)
insert into numbered(a, b) values (1, 1)
insert into numbered(b, a) values (currval('numbered_id_seq'), nextval('numbered_id_seq'))
comment on table v is 'x'
drop view if exists t
drop sequence if exists t
drop index if exists t
create materialized view m as select 1 as a
alter materialized view t rename to u
alter materialized view if exists v rename to u
alter materialized view if exists missing rename to u
alter view if exists m rename to u
alter view if exists t rename to u
alter sequence t owner to current_user
comment on materialized view t is 'x'
alter materialized view m rename to n
select * from n
