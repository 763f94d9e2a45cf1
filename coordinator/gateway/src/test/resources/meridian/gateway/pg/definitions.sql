-- Partial and expression indexes
create table u(id int primary key, email varchar(40), gone timestamptz, n int, j jsonb, active bool)
insert into u values (1, 'A@x', null, 1, '{"k": "a"}', true), (2, 'a@X', '2024-01-01', 2, '{"k": {"b": 1}}', false), (3, null, null, 3, null, null)
create unique index u_all on u(lower(email))
create unique index u_email on public.u using btree (lower((email)::text) text_pattern_ops desc) where (gone is null)
create unique index u_email on u(upper(email))
create index concurrently if not exists u_email on u(upper(email))
create unique index on u((j ->> 'k'))
create index on u(n, (n * 1.5)) include (email) with (fillfactor = 70) where active
create index on u(((gone at time zone 'UTC')::date)) where gone > '2020-01-01'
create index on u((gone::date))
create index on u(date_trunc('day', gone))
create index on u(n) where gone > now()
create index on u((random()))
create index on u(n) where n in (select 1)
insert into u(id, email) values (4, 'a@x')
insert into u(id, email, gone) values (4, 'a@x', '2024-02-02'), (5, null, null)
update u set gone = null where id = 4
select id from u where lower(email) = 'a@x'
select id from u where lower(email::text) in ('a@x', 'b', 'a@x') and gone is null
select id from u where j ->> 'k' = '{"b": 1}'
select id from u where active = true and n >= 1 and n < 0
select id from u where active and n = 1 and n * 1.5 <= 1.5
select a.id, b.id from u a left join u b on lower(b.email) = lower(a.email) and b.id <> 1 where b.gone is null
select a.id, b.id from u a left join u b on lower(b.email) = lower(a.email) and b.gone is null
insert into u(id, email, n) values (6, 'A@X', 60) on conflict (lower(email)) where gone is null do update set n = u.n + excluded.n returning id, n
insert into u(id, email) values (6, 'A@X') on conflict (lower(email)) do nothing
insert into u(id, email) values (6, 'A@X') on conflict (email) do nothing
insert into u(id, email) values (6, 'A@X'), (7, 'new') on conflict do nothing
insert into u(id, email) values (8, 'q'), (9, 'Q') on conflict (lower(email)) where gone is null do update set n = 0
insert into u(id) values (1) on conflict (id) where n > 0 do update set n = 1
alter table u rename email to mail
alter table u add extra int default 3, alter n type bigint
alter table u alter mail type text using mail || ''
insert into u(id, mail) values (10, 'NEW')
delete from u where lower(mail) = 'new' and gone is null
alter table u drop column gone
insert into u(id, mail) values (10, 'a@x')
drop index u_email
drop index u_expr_idx cascade
create table single(a int)
create unique index on single((true))
insert into single values (1), (2)
-- NUMERIC keys
create table price(p numeric primary key, q numeric unique)
insert into price values (0, 1), (-1, 10), (-1.5, 100), (-10, 0.1), (1.05, 0.01), (1.5, -0.11), (100, -0.1), (0.001, null)
insert into price values (1.50, 5)
select array(select p::float8 from price where p > -10 order by p), array(select q::float8 from price where q <= 10 order by q desc)
-- Enums
create type mood as enum ('sad', 'ok', 'OK', 'happy')
create type mood as enum ()
create table e(id int primary key, m mood not null default 'ok'::mood, ms public.mood[], check (m >= 'sad'))
create index on e(id) where m < 'happy'::mood
insert into e values (1, 'happy', '{ok,sad}'), (2, 'sad', array['OK']::mood[]), (3, default, null)
insert into e values (4, 'Happy', null)
insert into e values (4, 'ok', '{bad}')
select id from e where m = 'bad'
select (id::text)::mood from e
create view ev as select id, m from e where m > lower('SAD')::mood
alter type mood add value 'awful' before 'sad'
alter type mood add value if not exists 'awful'
alter type mood add value 'meh' after 'sad'
insert into e values (4, 'awful')
insert into e values (4, 'meh')
select array_agg(m order by m), array_agg(distinct m), array_agg(distinct m order by m desc), min(m), max(m), max(m::text) from e
select array(select m from ev order by m desc), array(select distinct m from e order by 1), array(select m from e union select 'OK' order by 1)
select id, m between 'meh' and 'ok', greatest(m, 'ok'), m in ('ok', 'sad'), m = any (ms), m > all (ms), lag(m) over (order by m) < 'ok', m || '!' from e
select m, count(*), to_jsonb(m) from e group by m order by m limit 1
select id from e where m < 'happy' and id > 1
select enum_range(null::mood), enum_first(null::mood), enum_last(null::mood)
select x from unnest(enum_range(null::mood)) x order by x desc limit 1
select id from e where ms @> '{ok}' or m = any ('{meh}')
create table e2 as select m, ms from e
insert into e2 values ('bad')
drop type mood
drop table e cascade
alter type mood rename value 'ok' to 'fine'
alter type mood rename to old_mood
create type "Mood" as enum ('fine', 'happy', 'sad')
alter table e2 alter m type "Mood"
alter table e2 alter m type "Mood" using m::text::"Mood"
delete from e2 where m = 'meh'
alter table e2 alter m type "Mood" using m::text::"Mood", alter ms type text[] using ms::text[]
drop type old_mood
select m, ms from e2 order by m limit 2
-- Arrays
create table a(id int, t text[] not null default '{}', v varchar(3)[] default array[]::varchar[], n bigint[], d numeric(5, 2)[], j jsonb[], b bytea[], at timestamp[], x numeric[])
insert into a values (1, '{a,"b c",NULL,""}', array['x'], '{1,2}', array[1.005], array['{"a": 1}']::jsonb[], array['\x00ff'::bytea], '{2024-01-01 10:00}', '{1.25}')
insert into a(id) values (2)
insert into a(v) values ('{long}')
insert into a(n) values (1)
update a set t = t || 'z'::text, n = array_append(n, 3)
alter table a add more int[] default '{7}'
select * from a
select id, t[1], cardinality(t), 2 = any (n), t @> '{z}', t && array['a'], t = '{z}' from a
select id, unnest(n) from a
create unique index on a(t)
insert into a(t) values ('{z}')
insert into a(t) values ('{z,""}'), ('{}')
-- Schemas
create schema app
create schema app
create table nowhere.t(a int)
create table t(id serial primary key, s text)
create table app.t(id serial primary key, s text unique, up int references app.t, o int references public.t)
create index by_s on t(s)
create index by_s on app.t(s)
create type app.kind as enum ('b', 'a')
insert into t(s) values ('public')
insert into app.t(s) values ('app'), ('more') on conflict on constraint t_s_key do nothing
select app.t.s, public.t.* from app.t join public.t on app.t.id = public.t.id
select s from app.t where exists (select from public.t where public.t.id = app.t.id)
set search_path = app, public
select s, current_schema(), current_schemas(false), 'b'::kind < 'a' from t
select setval('t_id_seq', 50)
select nextval('app.t_id_seq'), nextval('public.t_id_seq')
create view v as select t.s, p.s as other from t, public.t p
comment on column t.s is 'text'
alter table t rename constraint t_up_fkey to up
drop index by_s
truncate t restart identity
select count(*) from public.t
set search_path = app
drop table if exists u
reset search_path
select count(*) from u
select * from app.v
drop index by_s
alter table price set schema app
alter table app.price rename to cost
select count(*) from app.cost
drop schema app
drop schema if exists main cascade
delete from app.t where public.t.id = 1
drop schema app cascade
select * from app.t
-- Extensions
create extension if not exists "uuid-ossp" with schema public
create extension "uuid-ossp"
comment on extension "uuid-ossp" is 'x'
create table ids(id uuid default public.uuid_generate_v4() primary key)
insert into ids values (default), (default), (uuid_generate_v4())
drop extension if exists hstore
create extension hstore -- refused
-- Constraints and renames
create table k1(d int constraint fk references t, interval int, rownum int, unique (interval, rownum), check (d < rownum))
create unlogged table k2(d int constraint fk references t match simple not deferrable, s text collate "C") with (fillfactor = 90)
alter table k2 add constraint fk check (d > 0)
alter table k2 drop constraint fk
alter table k2 drop constraint if exists fk
insert into k1(d) values (99)
insert into k2(d) values (99)
create index on k1(d, rownum)
alter table k1 drop rownum
insert into k1 values (1, 1), (1, 1)
create table pair(a serial primary key, b int, c int)
alter table pair rename to couple
alter index pair_pkey rename to couple_pkey
alter table pair_a_seq rename to couple_a_seq
select nextval('couple_a_seq')
alter table couple drop constraint couple_pkey
create unique index one_b on couple(b)
create table k3(b int references couple(b))
alter table couple add z int
insert into k3 values (1)
drop index one_b
drop table k3
alter table couple add constraint b_key unique using index one_b
insert into couple(b) values (1), (1)
alter table only couple add constraint positive check (c > 0) not valid, add primary key (a, b)
alter table couple validate constraint positive
alter table couple disable trigger all
alter table missing enable trigger all
alter table if exists missing rename to other
alter table couple owner to current_user
insert into couple(b) values (1), (2)
alter table couple drop column b
select count(*) from couple
create view v1 as select 1 as one
create view v2 as select * from v1
drop view if exists public.v1, v2, v3
-- Sequences, as pg_dump writes them
create table public.d(id integer not null, g bigint not null, h int generated always as identity (sequence name public.h_seq start with 5))
create sequence public.d_id_seq as integer start with 1 increment by 1 no minvalue no maxvalue cache 1
alter sequence public.d_id_seq owned by public.d.id
alter table only public.d alter column id set default nextval('public.d_id_seq'::regclass)
alter table public.d alter column g add generated by default as identity (sequence name public.g_seq start with 10 increment by 2 no minvalue no maxvalue cache 1)
alter sequence d_id_seq rename to ids_seq
alter sequence if exists ids_seq as bigint
insert into d default values returning *
select nextval('g_seq'), nextval('h_seq')
alter table d alter g set generated always
insert into d(g) values (1)
alter table d alter g drop identity
truncate d restart identity
insert into d(g) values (1) returning *
drop table d
select nextval('ids_seq')
-- DROP TABLE keeps a view
create view kept as select 1 n
drop table if exists kept
select * from kept
-- The length of an array in a check
create table tagged(tags text[] check (array_length(tags, 1) between 1 and 2))
insert into tagged values ('{a,b}'), ('{}'), (null)
insert into tagged values ('{a,b,c}')
-- The exact name wins over one in another letter case
create schema front
create table front."Note"(id int)
create table note(id int)
insert into front."Note" values (1), (2), (3)
set search_path = front, public
insert into note values (2), (7)
update note set id = id + 1
with note as (select 9 as id) select id from "Note"
delete from "Note" where exists (select from note where note.id = "Note".id)
select note.*, "Note".id from "Note", note
drop table note
table "Note"
reset search_path
-- The types of CREATE TABLE AS
create table made as select 'ab' as a, 'ab'::varchar(2) as b, extract(year from date '2025-01-01') as y, c from (select 'x' as c) s with no data
insert into made values ('longer', 'ab', 2025, 'longer'), ('a', 'b', 0.5, 'c')
insert into made(b) values ('abc')
insert into made(b) values ('😀😀')
delete from made where a is null
select a, y / 10 from made
update made set a = 'z' from generate_series(1, 1) where false returning *
-- An uncorrelated subquery is evaluated once
create sequence once
select (select nextval('once')) as a, (select nextval('once')) as b from made
update made set y = (select nextval('once')) returning y
select count(distinct (select random())) as a, count(distinct (select random() + g)) as b from generate_series(1, 5) g
select count(*) from generate_series(1, 50) g where g = (select h from generate_series(1, 50) h order by random() limit 1)
create unique index on made(b)
insert into made(b) values ('ab'), ('b') on conflict (b) do update set y = (select nextval('once')) returning y
select substring('abcd'::bytea from -1 for 4), substr('abcd'::bytea, 0), substr('abcd'::bytea, 9, 2)
select row_to_json(r) ->> 'n' from (select 'made'::regclass as n) r
-- Conversions that would lose their value
create table narrow(i int, r real)
insert into narrow(i) values ('NaN'::float8)
insert into narrow(r) values (1e-60)
select 'NaN'::float8::int
select 1e-60::real
select 1e60::float8::real
select 2.5::float8::int, 0.0::real, 0.15::real, 'NaN'::float8::real::text
select ('12:00:01.5+0' || g)::time from generate_series(1, 2) g
select distinct x from (values (interval '2 mon 1 day'), ('1 mon 1 day'), ('31 days')) v(x) order by 1 limit 2
select to_char(date '2020-01-02', 'DL')
select to_char(timestamp '2020-01-02', 'DDSS"X"')
-- The method and the operator classes of an index outlive other changes.
create table sorted(id int primary key, a text, b varchar(9), n int)
create index sorted_a on sorted using hash (a)
create index sorted_n on sorted using brin (n, id)
create index sorted_b on sorted(b varchar_pattern_ops, n int4_ops)
alter table sorted add m int
alter table sorted alter n type bigint
alter index sorted_a rename to sorted_h
alter table sorted rename to ordered
select indexdef from pg_indexes where tablename = 'ordered' and indexname like 'sorted\__' order by 1
select c.relname, m.amname from pg_class c join pg_am m on m.oid = c.relam where relname like 'sorted\__' order by 1
select o.opcname, o.opcdefault from pg_index i join pg_opclass o on o.oid = i.indclass[0] where i.indexrelid = 'sorted_b'::regclass
-- A default from ADD COLUMN does not tie a column to its domain.
create domain small_count as int check (value < 5)
insert into ordered(id) values (1)
alter table ordered add x small_count default 9 + floor(random())::int
alter table ordered add x small_count default 1 + floor(random())::int
alter table ordered add y small_count default 2 + floor(random())::int
alter table ordered alter y type int
alter domain small_count rename to little_count
alter table ordered alter x type int
drop domain little_count
insert into ordered(id) values (2) returning x, y
-- Constants
create view compared as select id from u where j > '{"a": [-1.50, 0, "x\"y", null, true], "b": 1200}' or j between '[]' and '0.025'
select pg_get_viewdef('compared') like '%-1.5%, 0, "x\\"y", null, true], "b": 1200}''%''[]''%''0.025''%'
set app.number = 007
show app.number
set app.number = '007'
show app.number
create table padded(c char(3), e char(3))
insert into padded values ('a', 'b'), ('c', null)
create view extremes as select least(c, e) a, greatest('a'::char(3), 'b'::char(3)) b, least(c, 'b'::char(3)) c, greatest(c, null) d, least(null::char(3), 'x'::char(3)) e from padded
table extremes
create view in_rows as select (j, id) <= ('[2]', 1) x, (email::inet, id) > ('10.0.0.1', 1) y from u
select pg_get_viewdef('in_rows') like '%''[2]''::jsonb%''10.0.0.1''::inet%'
create view by_array as select array[id] || 1 x, count(*) from u group by 1 having cardinality(array[id] || 1) > 0 order by (array[id] || 1)[1]
select pg_get_viewdef('by_array') like '%array_agg%'
