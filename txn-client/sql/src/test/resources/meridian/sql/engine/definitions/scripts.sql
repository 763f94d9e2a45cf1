-- Each line is a script for DefinitionJudgeTest, which starts in an empty database. No statement may be refused.

-- Definitions compute what queries compute.
create table n(x numeric); insert into n values (10.50); select x::text from n
create table g(q float8, label text generated always as (q::text) stored); insert into g(q) values (5); select label from g
create table g(x float8, r int generated always as (round(x)) stored); insert into g(x) values (2.5); select r, round(x)::int from g
create table g(t timestamp, ms int generated always as (extract(millisecond from t)) stored); insert into g(t) values ('2026-01-01 00:00:07.250'); select ms from g
create table g(x real check (x <= 0.1)); insert into g values (0.1); select count(*) from g
create table g(j jsonb check (j <> '{"a":1,"b":2}')); insert into g values ('{"b":2,"a":1}'); select count(*) from g
create table t(x float8); insert into t values (2.5); create view v as select round(x) r from t; select r::int from v
create table "Post"(id int); insert into "Post" values (1); create table if not exists post(id int); delete from post; select count(*) from "Post"
create table "Audit"(id int); drop table audit; select count(*) from "Audit"
create table t(id int); create view v as select * from t; drop table v; select count(*) from v

-- Literals keep the values that they had when they were written.
set time zone 'Asia/Tokyo'; create table t(a timestamptz default '2026-01-01 09:00', b interval default interval '1' year, c date default date '2026-01-02', d time default '10:30', check (a >= '2026-01-01')); create view v as select timestamptz '2026-03-01' as a; set time zone 'UTC'; insert into t default values; select * from t; select * from v; insert into t(a) values ('2025-12-31 14:00'); insert into t(a) values ('2025-12-31 16:00')
create table t(a text default 'it''s' collate "C" not null, b int[] default '{1,2}', c char(3) default 'x', d bytea default '\x00ff', e json default '{"b": 1,  "a":2}', f int check (f in ('1', '2') or f between '5' and '6'), g text check (g like 'a\_%' and g similar to 'a%' and trim(both 'x' from g) <> '' and extract('year' from date '2020-01-01') > 1)); insert into t(f, g) values (5, 'a_b'); insert into t(f) values (3); select * from t

-- Names.
create table t(a int, b int); create view v as select public.t.a, t.b from public.t; create schema s; alter table t set schema s; alter schema s rename to r; insert into r.t values (1, 2); select * from v; drop schema r; drop schema r cascade; select * from v
create table t(a int, b int); create table u(a int, c int); insert into t values (1, 2); insert into u values (1, 3); create view v as select * from t natural join u; alter table u add b int default 9; alter table t rename a to z; select * from v
create table t(a int); create table u(b int); insert into t values (1); insert into u values (1); create view v as select a from t where exists (select from u where b = a); alter table u add a int default 2; select * from v
create schema s; create table t as select 1 as a; set search_path = s, public; create table t as select a + 1 as a from t; select * from t; select * from public.t
create table aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa(bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb serial unique); drop index aaaaaaaaaaaaaaaaaaaaaaaaaaaaa_bbbbbbbbbbbbbbbbbbbbbbbbbbbbb_key; select nextval('aaaaaaaaaaaaaaaaaaaaaaaaaaaaa_bbbbbbbbbbbbbbbbbbbbbbbbbbbbb_seq')
create function lower(int) returns int immutable language sql as 'select $1 - 1'; create table t(a int, b text, check (lower(a) > 0 and lower(b) = b)); alter function public.lower(int) rename to less; insert into t values (1, 'a'); insert into t values (2, 'A'); insert into t values (2, 'a'); drop function less; drop function less cascade; insert into t values (1, 'A')
create function f(int) returns int language sql as 'select $1'; create view v as select f from (select f(3)) x; create view w as select f from f(4); alter function f rename to g; select * from v, w

-- Errors of CREATE TABLE.
create table t(a int, a int); create table t(a nothing); create table t(xmin int); create table t(a int primary key, b int primary key); create table t(a int, unique (b)); create table t(a int, unique (a, a)); create table t(a json primary key); create table t(a int default 1 default 2); create table t(a serial default 1); create table t(a int null not null); create table t(a int default 'x'); create table t(a int default true); create table t(a int check (a)); create table t(a int check (sum(a) > 0)); create table t(a int check (a > $1)); create table t(a record); create table t(a int collate "C"); create table s.t(a int); create table t(a text generated always as identity); create table t(a int generated always as (random()) stored); create table t(a int generated always as (b) stored, b int generated always as (1) stored); create table t(a int references u); create table t(a int, b int references t); create table t(a int primary key, b text references t); create table t(a int, b int references t(a)); create table t(a int constraint c check (a > 0) constraint c check (a > 1)); create table t(); select * from t; create table t(a int)

-- Sequences and identities.
create sequence q increment 0; create sequence q as text; create sequence q minvalue 5 maxvalue 5; create sequence q as smallint maxvalue 40000; create sequence q start 0; create sequence q cache 0; create sequence q start 1 start 2; create sequence q increment -2; select nextval('q'), nextval('q'), currval('q'); alter sequence q restart with -11; select nextval('q'); alter sequence q increment -5 start -2 restart; select nextval('q'), nextval('q'); drop sequence q; select nextval('q')
create table t(id int generated always as identity (start with 10 increment by 5), x int); insert into t(x) values (1), (2); insert into t values (1, 1); alter table t alter id set generated by default; insert into t values (1, 3); drop sequence t_id_seq; alter table t alter id restart; insert into t(x) values (4); alter table t alter id type bigint; alter table t alter id drop not null; alter table t alter id set default 1; select * from t; alter table t alter id drop identity; select nextval('t_id_seq')
create table t(x int); insert into t values (7); alter table t add id serial primary key, add n bigint generated always as identity; insert into t values (8); select * from t; truncate t restart identity; insert into t values (9); select * from t; alter table t drop id; select nextval('t_id_seq')
create table t(id integer not null); create sequence public.t_id_seq as integer start with 1 increment by 1 no minvalue no maxvalue cache 1; alter table public.t_id_seq owner to test; alter sequence public.t_id_seq owned by public.t.id; alter table only public.t alter column id set default nextval('public.t_id_seq'::regclass); select pg_catalog.setval('public.t_id_seq', 5, true); alter table only public.t add constraint t_pkey primary key (id); insert into t default values; select * from t; drop table t; select nextval('t_id_seq')

-- Types.
create type mood as enum ('sad', 'ok'); create table t(m mood primary key default 'ok', ms mood[], check (m >= 'sad')); create table u(m mood references t); insert into t(ms) values ('{ok,sad}'); insert into u values ('ok'); create view v as select m from t where m = 'ok'; alter type mood rename value 'ok' to 'fine'; alter type mood add value 'worst' before 'sad'; insert into t values ('worst'); insert into t default values; select * from t; select * from u; select * from v; drop type mood; drop type mood cascade; select * from t
create domain code as varchar(3) default 'abc' not null check (value <> 'bad'); create table t(a code, b code default 'x', c code[]); insert into t default values; insert into t values ('bad'); insert into t values (null); insert into t values ('long'); alter table t add d code; select a, b, d from t; alter domain code rename to tag; drop type tag; drop domain tag cascade; select * from t
create table t(a interval primary key, b timetz, c numeric(3, -1), d json, e inet); insert into t values ('1 day', '10:00+02', 14, '{"a": 1, "a": 2}', '10.0.0.1/8'); insert into t(a) values ('24 hours'); select * from t

-- Transactions.
create table t(a int); begin; alter table t add b int default 1; insert into t values (1); create index on t(b); alter table t alter a type text; select * from t; rollback; select * from t
