-- One statement on each line. ProgramsTest compares rows, counts, SQLSTATEs and notices with PostgreSQL's.

-- DO
create table log(n serial primary key, what text)
do $$ begin insert into log(what) values ('a'); raise notice 'done % of %%, %', 1, null; end $$
do language plpgsql $$ declare a int := 1; b constant text = 'x'; c numeric(5, 2) default 1.234; d date; begin a := a + 1; d := '2024-02-29'; raise notice '% % % % %', a, b, c, d + 1, a > 1; end; $$
do $$ declare b constant int := 1; begin b := 2; end $$
do $$ declare s varchar(2); begin s := 'abc'; end $$
do $$ declare i int; begin i := '12'; i := i * 1.5; raise notice '%', i; i := 'x'; end $$
do $$ begin for i in 1..3 loop raise notice '%', i; end loop; for i in reverse 10 .. 1 by 4 loop raise notice '%', i; end loop; raise notice '%', found; end $$
do $$ declare n int := 2; begin for i in n..n+2 loop for j in 1..n loop continue when j = 2; exit when i = 4; raise notice '% %', i, j; end loop; end loop; end $$
do $$ declare n int := 0; begin while n < 3 loop n = n + 1; end loop; loop n := n + 1; exit when n > 5; end loop; raise notice '%', n; end $$
do $$ declare x int; a int[] := array[1, 2]; begin a := a || 7; foreach x in array a loop raise notice '%', x; end loop; raise notice '%', a; end $$
do $$ begin for i in 1..4 loop case i when 1, 2 then raise notice 'low'; when 3 then raise notice 'three'; end case; end loop; end $$
do $$ begin case when 1 > 2 then null; else raise warning 'else'; end case; if null then null; elsif 1 = 1 then raise info 'elsif'; else null; end if; end $$
do $$ declare x int := 1; begin declare x int := 2; begin raise notice '%', x; end; raise notice '%', x; end $$
do $$ declare r record; c int; begin select * into r from log; raise notice '% % %', r, r.what, found; select n into c from log where false; raise notice '% %', c, found; end $$
do $$ declare r log%rowtype; w log.what%type; t log; begin r.n := 5; r.what := 'a b'; t := r; w := t.what; raise notice '% %', t, w; insert into log values (t.*); end $$
do $$ declare a int; b text; begin for a, b in select n, what from log order by n loop raise notice '% %', a, b; end loop; end $$
do $$ declare a int; begin select n into strict a from log; end $$
do $$ declare a int; begin select n from log where false into strict a; end $$
do $$ declare a int; begin update log set what = what returning n into a; end $$
do $$ declare a int; begin update log set what = what; get diagnostics a = row_count; perform 1 from log where false; raise notice '% %', a, found; end $$
do $$ begin select 1; end $$
do $$ declare n int := 1; begin perform 1 from log where n = 1; end $$
do $$ declare n int := 9; total int; begin select count(*) as total into total from log where log.n < 9 order by total; raise notice '%', total; end $$
do $$ declare a int; r record; begin execute 'select $1 + $2' into a using 1, 2; raise notice '%', a; for r in execute format('select %I as x from log where n = $1', 'what') using 1 loop raise notice '%', r.x; end loop; end $$
do $$ begin execute null; end $$
do $$ begin if count(*) > 1 from log then raise notice 'several'; end if; end $$
do $$ begin insert into log(what) values ('lost'); raise exception 'stop %', 1 using errcode = 'check_violation', hint = 'h'; end $$
do $$ begin raise division_by_zero; end $$
do $$ begin raise sqlstate 'AB123' using message = 'm' || 1; end $$
do $$ begin raise notice '% %', 1; end $$
do $$ begin exit; end $$
do $$ begin if true then null; end; $$
do $$ declare x int := 1; begin begin insert into log(what) values ('undone'); x := 2; perform 1 / (x - 2); exception when unique_violation then null; when data_exception then raise notice '% %', x, sqlstate; end; insert into log(what) values ('kept'); end $$
do $$ begin raise 'a' using detail = 'b'; exception when others then raise notice '%', sqlerrm; raise; end $$
do $$ begin insert into log values (1, 'twice'); exception when unique_violation then raise notice '%', sqlerrm; end $$
select what from log order by n

-- Schema changes in DO
do $$ begin create type mood as enum ('sad', 'ok', 'glad'); exception when duplicate_object then null; end $$
do $$ begin create type mood as enum ('x'); exception when duplicate_object then raise notice 'exists'; end $$
create type mood as enum ('sad', 'ok', 'glad')
do $$ begin create table made(a int); alter table made add b mood, add c int; insert into made(a, b) values (1, 'glad'); execute 'create index on made(a); create index on made(c)'; end $$
do $$ begin alter table made add a int; exception when duplicate_column then raise notice 'has it'; end $$
do $$ begin create table gone(a int); raise 'undo'; end $$
select * from gone
do $$ declare r record; begin select * into r from made; raise notice '%', r.b > 'ok'; end $$
do $$ begin if not exists (select from information_schema.columns where table_name = 'made' and column_name = 'd') then alter table made add d int; end if; end $$
do $$ declare r record; t regclass := 'made'; begin for r in select attname from pg_attribute where attrelid = t and attnum > 0 order by attnum loop raise notice '% %', t, r.attname; end loop; perform setval('log_n_seq', 100); end $$
begin
do $$ begin insert into made(a) values (2); end $$
rollback
select a from made

-- Functions
create function twice(x int) returns int language sql immutable strict as 'select 2 * x'
create function twice(x text) returns text as $$ select $1 || $1; $$ language 'sql'
create function twice(y int4) returns int language sql as 'select 1'
create or replace function twice(x int) returns text language sql as $$ select 'a' $$
select twice(2), twice('a'), twice(null::int), twice(2::smallint), twice(twice(1))
select twice(1.5)
create function fact(n integer) returns bigint language plpgsql as $$ begin if n <= 1 then return 1; end if; return n * fact(n - 1); end $$
select fact(i) from generate_series(1, 5) i where fact(i) > 1 order by 1
create function endless(n int) returns int language plpgsql as $$ begin return endless(n + 1); end $$
select endless(1)
create function greet(name character varying(9), greeting text, times double precision) returns text stable parallel safe cost 5 language sql as $$ select greeting || ' ' || name || times $$
select greet('c', 'Yo', 2)
create function nothing() returns int language plpgsql as $$ begin null; end $$
select nothing()
create function what_of(n int) returns text language sql stable as 'select what from log where n = what_of.n'
select what_of(1), what_of(-1)
create function note(text) returns void language plpgsql as $$ declare t text := $1; begin insert into log(what) values (t); end $$
select note('from a query') is null
select count(*) from (select note(what) from log) all_rows
select count(*) from log
create function sneak() returns int language plpgsql stable as $$ begin delete from log; return 1; end $$
select sneak()
create function safe_div(a numeric, b numeric) returns numeric language plpgsql as $$ begin return a / b; exception when division_by_zero then return null; end $$
select safe_div(1, 0), safe_div(6, 2) = 3
create table pair(k int primary key, v text)
create function put(a int, b text) returns text language plpgsql as $$ begin insert into pair values (a, b); return 'new'; exception when unique_violation then update pair set v = b where k = a; return 'old'; end $$
select put(i % 2, i::text) from generate_series(1, 4) i
select * from pair order by k
create function later(m mood, t timestamptz, d interval, j jsonb, a int[], u uuid) returns text language plpgsql as $$ begin return concat(m > 'sad', extract(epoch from t + d)::bigint, j ->> 'a', a[2], u); end $$
select later('ok', '2024-01-01 00:00:00+00', '1 hour', '{"a": 1}', '{1,2}', '00000000-0000-0000-0000-000000000001'), later(null, null, null, null, null, null)
create function span(n int) returns interval language sql as $$ select n * interval '1 day' $$
select timestamp '2024-01-01' + span(2)
create schema app
create function app.twice(x int) returns int language sql as 'select 3 * x'
create function app.inner_twice() returns int language sql as 'select app.twice(1)'
select app.twice(1), twice(1), app.inner_twice()
drop schema app
create function round(double precision, int) returns numeric language sql as 'select round($1::numeric, $2)'
select round(1.25::float8, 1) = 1.3, round(1.25, 1)
create table coded(id int default twice(21), size int check (twice(size) < 10))
insert into coded(size) values (1) returning id
insert into coded(size) values (5)
create view doubled as select twice(size) as d from coded
create or replace function twice(x int) returns int language sql as 'select 4 * x'
select * from doubled
insert into coded(size) values (3)
drop function twice(int)
drop function twice
drop function if exists missing(int), twice(text)
create function factorial_of(int) returns bigint returns null on null input language sql as 'select fact($1)'
alter function factorial_of(int) owner to current_user
comment on function factorial_of is 'n!'
select factorial_of(null)
do $$ begin execute format('alter table %I add w int, add x int', 'pair'); end $$
select * from pair order by k
create function has_column(t text, c text) returns boolean language sql as 'select exists (select from information_schema.columns where table_name = t and column_name = c)'
select has_column('pair', 'x'), not has_column('pair', 'y')

-- Row triggers
create table item(id serial primary key, name text not null unique, qty int check (qty >= 0), slug text not null, double int generated always as (qty * 2) stored)
create table audit(n serial primary key, op text, old_row text, new_row text)
create function fill() returns trigger language plpgsql as $$ begin if new.name like 'skip%' then return null; end if; new.slug := upper(new.name); new.qty = abs(new.qty); return new; end $$
create function record_change() returns trigger language plpgsql as $$ begin insert into audit(op, old_row, new_row) values (tg_op || ' ' || tg_table_name, to_jsonb(old) ->> 'id', to_jsonb(new) ->> 'id'); return null; end $$
create trigger a_fill before insert or update on item for each row execute function fill()
create trigger a_fill before insert on item for each row execute function fill()
create trigger wrong before insert on item for each row execute function nothing()
create trigger wrong before insert on item for each row when (old.id = 1) execute function fill()
create trigger audited after insert or update or delete on item for each row execute procedure record_change()
select fill()
insert into item(name, qty) values ('a', -1), ('skip', 1), ('b', 2)
insert into item(name, qty) values ('skip', 1), ('c', -3) returning *
update item set name = case name when 'a' then 'skip' else name || 'x' end, qty = -5
update item set name = case name when 'a' then 'skip' else name end returning name, slug, double
update item set name = null where name = 'a'
insert into item(id, name, qty) values (1, 'y', 1), (20, 'z', -2) on conflict (id) do update set name = excluded.slug returning *
insert into item(id, name) values (1, 'q') on conflict (id) do update set name = 'skip' returning *
insert into item(id, name) values (1, 'q'), (21, 'skip'), (22, 'r') on conflict do nothing
insert into item(id, name, qty) select id + 100, name || '2', -1 from item where id < 20
merge into item using (values (1, 'm'), (3, 'skip'), (30, 'n')) s(i, t) on id = i when matched then update set name = t when not matched then insert (id, name) values (i, t)
update item set qty = -s.q from (values (1, 7)) s(i, q) where id = i
with moved as (delete from item where id > 100 returning id) select count(*) from moved
select * from item order by id
select op, old_row, new_row from audit order by 1, 2, 3
alter table item disable trigger audited
delete from item where id = 30
alter table item enable trigger all
alter table item add extra int default 1
alter table item rename to thing
alter table thing alter extra type bigint using extra + 0
truncate audit
delete from thing where id = 22
truncate thing
select op, old_row, new_row from audit order by 1, 2, 3
drop function fill()
drop function fill() cascade
insert into thing(name) values ('a')
drop trigger audited on thing
drop trigger audited on thing
drop trigger if exists audited on thing
drop table thing

-- Conditions, arguments and order
create table t(id int primary key, a int, b int)
create function tell() returns trigger language plpgsql as $$ begin raise notice '% % % % % % % % %', tg_name, tg_when, tg_level, tg_op, tg_table_schema, tg_nargs, tg_argv[0], old, new; return coalesce(new, old); end $$
create trigger z before update on t for each row execute function tell('x', 1)
create trigger y before update on t for each row when (old.* is distinct from new.*) execute function tell()
create trigger x after update on t for each row when (new.b > old.b and pg_trigger_depth() = 0) execute function tell(word)
create trigger s before insert or update or delete on t for each row execute function tell()
create trigger e after insert or update or delete on t for each row execute function tell()
create trigger d before delete on t for each row execute function tell()
insert into t values (1, 1, 1), (2, 2, 2)
update t set a = a
update t set b = b + 1
update t set a = 0 where false
insert into t values (1, 5, 5) on conflict (id) do update set a = 9
delete from t where id = 2 returning *
alter table t drop b
alter table t rename a to c
alter table t drop b cascade
update t set c = 3
create or replace trigger z after update on t for each row when (new.c > 0) execute function tell('other')
update t set c = 4
select tgname, tgtype, tgenabled, tgnargs, tgattr::text, obj_description(oid, 'pg_trigger') from pg_trigger where tgrelid = 't'::regclass order by 1
select pg_get_triggerdef(oid), pg_get_triggerdef(oid, true) from pg_trigger where tgname in ('d', 's') order by 1
select trigger_name, event_manipulation, action_timing, action_orientation, action_statement from information_schema.triggers where event_object_table = 't' order by 1, 2
select proname, pronargs, provolatile, proisstrict, prorettype::regtype::text, pg_get_function_identity_arguments(oid), pg_get_function_result(oid) from pg_proc where proname in ('tell', 'later', 'greet', 'factorial_of') order by 1
select pg_get_functiondef(oid) from pg_proc where proname in ('tell', 'factorial_of', 'inner_twice') order by 1
select count(*) from pg_proc where prorettype = 'trigger'::regtype and proname = 'tell'
select routine_name, data_type from information_schema.routines where routine_schema = 'app' order by 1

-- Cascades
create table parent(id int primary key, children int default 0)
create table child(id int primary key, parent int references parent on update cascade on delete cascade, other int references parent on delete set null)
create function count_children() returns trigger language plpgsql as $$ begin update parent set children = (select count(*) from child where child.parent = parent.id) where id in (old.parent, new.parent); return null; end $$
create trigger counted after insert or update or delete on child for each row execute function count_children()
create trigger told before update or delete on child for each row execute function tell()
insert into parent(id) values (1), (2)
insert into child values (1, 1, 2), (2, 1, null), (3, 2, null)
select * from parent order by id
update parent set id = 3 where id = 1
delete from parent where id = 2
select * from parent, child order by child.id

-- What a trigger sees and changes
create table admin(id int primary key, code int unique)
create function keep_one() returns trigger language plpgsql as $$ begin if (select count(*) from admin) = 1 then return null; end if; return old; end $$
create trigger keep_one before delete on admin for each row execute function keep_one()
insert into admin values (1, 1), (2, 2), (3, 3)
delete from admin returning id
create or replace function keep_one() returns trigger language plpgsql as $$ begin update admin set code = code + 10 where id > old.id; return old; end $$
insert into admin values (4, 4)
delete from admin
create table grow(id int primary key, n int)
create function copy_row() returns trigger language plpgsql as $$ begin insert into grow values (new.id + 10, 0); return new; end $$
insert into grow values (1, 0), (2, 0)
create trigger copy_row before update on grow for each row execute function copy_row()
update grow set n = 1
select * from grow order by id
create trigger again after insert on grow for each row execute function copy_row()
insert into grow values (100, 0)
create table history(id int, n int, op text)
create or replace function copy_row() returns trigger language plpgsql as $$ begin insert into history select new.*, tg_op; insert into history values (old.*, 'old'); execute format('insert into %I select ($1).*, %L', 'history', tg_relid::regclass) using new; return new; end $$
update grow set n = 2 where id = 1
select * from history order by op
create function guard() returns trigger language plpgsql as $$ begin if new.n is distinct from old.n then raise exception 'immutable'; end if; return new; end $$
create trigger guard before update on history for each row execute function guard()
update history set n = 7
update history set op = 'same'
create function no_return() returns trigger language plpgsql as $$ begin null; end $$
create trigger no_return after delete on history for each row execute function no_return()
delete from history
create or replace function no_return() returns trigger language plpgsql as $$ begin insert into history(id) values (current_setting('app.actor')::int); return null; end $$
set app.actor = '7'
delete from history where id = 1
select distinct id from history order by 1
drop schema app cascade
select count(*) from pg_proc where proname = 'inner_twice'
create function bare() returns int language plpgsql as $$ begin return; end $$
create function valued() returns void language plpgsql as $$ begin return 5; end $$
create function unknown() returns int language plpgsql as $$ begin no such; return 1; end $$
do $$ begin return 1; end $$

-- A BEFORE trigger sees the earlier rows of a join, and the join does not
create table ranked(id int primary key, place int)
create index on ranked(place)
insert into ranked select g, 0 from generate_series(1, 6) g
create function rank_last() returns trigger language plpgsql as $$ begin new.place := (select max(place) + 1 from ranked); return new; end $$
create trigger rank_last before insert or update on ranked for each row execute function rank_last()
update ranked set place = 0 from generate_series(1, 3) g where id = g
select place from ranked order by 1
merge into ranked using generate_series(4, 8) g on id = g when matched and id = 4 then delete when matched then update set place = 0 when not matched then insert values (g, 0)
select place from ranked order by 1
merge into ranked using (values (20), (20)) s(g) on id = g when matched then delete when not matched then insert values (g, 0)
merge into ranked using (values (1), (1)) s(g) on id = g when matched then update set place = 0
create function unchanged() returns trigger language plpgsql as $$ begin return new; end $$
create table shifted(id int primary key, n int)
create index on shifted(n)
insert into shifted select g, g from generate_series(1, 5) g
create trigger unchanged before insert on shifted for each row execute function unchanged()
update shifted set n = earlier.n + 10 from shifted earlier where earlier.id = shifted.id - 1
select * from shifted order by 1
merge into shifted using (values (1, 11), (11, 12), (12, 13)) s(a, b) on n = a when matched then update set n = b
select * from shifted order by 1

-- A volatile function sees the rows that its statement has changed so far
create table invoice(id int primary key, num int not null unique)
create function next_num() returns int language sql as 'select coalesce(max(num), 0) + 1 from invoice'
insert into invoice select g, next_num() from generate_series(1, 3) g
insert into invoice select id + 10, next_num() from invoice returning num
update invoice set num = next_num() where id < 3 returning num
update invoice set num = next_num() from generate_series(11, 12) g where id = g
merge into invoice using generate_series(20, 21) g on id = g when not matched then insert values (g, next_num())
update invoice set num = nullif(next_num(), 14)
update invoice set id = id + 100, num = next_num()
delete from invoice where num < next_num() - 5
insert into invoice select 1, next_num() on conflict do nothing
insert into invoice values (1, 0) on conflict (id) do update set num = next_num() returning num
select count(*), min(num), max(num) from invoice
insert into invoice values (30, next_num()), (31, next_num()) returning num
insert into invoice values (30, next_num()), (32, next_num()), (33, next_num()) on conflict (id) do update set num = excluded.num returning num
insert into invoice select g, next_num() from (select g from generate_series(40, 43) g order by g desc limit 3) s returning id, num
insert into invoice select a * 100 + b, next_num() from (values (5), (6)) v(a) left join (values (1), (2)) w(b) on true returning num

-- A column of WHEN keeps its type
create table watched(id int primary key, n int, m int)
insert into watched values (1, 1, 1)
create function unchanged() returns trigger language plpgsql as 'begin return new; end'
create trigger w before update on watched for each row when (new.n > 0) execute function unchanged()
alter table watched alter n type bigint
alter table watched alter n type text
alter table watched alter n type text using n + 1 || ''
alter table watched alter m type text
update watched set n = n + 1 returning *

-- TRUNCATE does not discard a pending violation
create table keeper(id int primary key)
create table owned(id int references keeper deferrable initially deferred, n int)
do $$ begin insert into owned values (1, 1); truncate owned; end $$
do $$ begin insert into owned values (1, 1); truncate keeper, owned; end $$
do $$ begin insert into owned values (1, 1); truncate watched; insert into keeper values (1); end $$
select * from owned

-- A volatile value is computed once for each row, and so cannot be sought in an index
create table sought(id int primary key, n int, s text)
create index sought_n on sought(n)
create index sought_s on sought(lower(s))
insert into sought values (1, 1, '1'), (2, 2, '2'), (3, 3, '3')
create table draws(n int)
insert into draws values (0)
create function draw() returns int language sql as 'update draws set n = n % 3 + 1 returning n'
create sequence drawn
select id from sought where id = draw()
select id from sought where n = draw() + 0
select id from sought where lower(s) = draw()::text
select id from sought where id in (draw(), 0)
select id from sought where id = any(array[draw(), 0])
select id from sought where id = draw() or n = 0
select id from sought where id <= draw()
select id from (select id from sought) s where id = draw()
select id from sought where id = nextval('drawn')
update sought set s = s where id = draw() returning id
select n, currval('drawn') from draws
create function same(n int) returns int language sql as 'select nextval(''drawn'')::int * 0 + n'
create view of_sought as select id from sought where id = same(2)
select * from of_sought
select currval('drawn')
select g from generate_series(1, 3) g where g = draw()

-- A search for several values skips those that the column cannot hold
select id from sought where id in (3000000000, 3000000001)
select id from sought where n in (3000000000, 1, 2.5)
select id from sought where n = any(array[3000000000, 2, null]::bigint[])
select id from sought where id = any(array[1e30, 1.5, 2]::numeric[])
select id from sought where id in (select n * 2000000000::bigint - 1999999999 from sought)
delete from sought where id = any(array[3000000000, 3]::bigint[]) returning id

-- Functions are called for the rows that OFFSET skips, and for each comparison of BETWEEN
create sequence counted
create function counting() returns bigint language sql as 'select nextval(''counted'')'
select counting() from generate_series(1, 5) offset 3
select g, nextval('counted') from generate_series(1, 9) g limit 2 offset 3
select g, counting(), 'x', null from generate_series(1, 9) g order by g desc limit 2 offset 3
select counting() from generate_series(1, 9) g limit 2 offset null
select counting() from generate_series(1, 3) g limit 2147483647 offset 7
select g, (select counting() from generate_series(1, 3) limit 1 offset g) from generate_series(1, 2) g
create table skipped(n bigint, d date)
insert into skipped select counting(), '2020-01-02' from generate_series(1, 3) offset 2
select * from skipped
create view skipping as select counting() n from generate_series(1, 3) offset 2
select * from skipping
select counting() between 0 and 1000, counting() between 1000 and 2000, counting() not between 0 and 1000
select counting() between symmetric 1000 and 0, 5 between symmetric counting() and 0
select counting()
select g / 4, counting() from generate_series(1, 9) g order by 1 offset 1 fetch first 3 rows with ties

-- Scopes, jumps and bounds
do $$ declare i int := 7; s text := ''; begin for i in reverse 10..1 by 3 loop s := s || i; end loop; raise notice '% % %', s, i, found; for i in 2147483646..2147483647 loop raise notice '%', i; end loop; for i in 3..1 loop end loop; raise notice '%', found; for k in i-5 .. (select max(id) from t)+1 loop i := k; k := 50; raise notice '%', i; end loop; end $$
do $$ declare i int := 0; begin while i < 5 loop i := i+1; continue when i = 2; begin exit when i = 4; exception when others then null; end; raise notice 'w%', i; end loop; raise notice '% %', i, found; loop loop exit; end loop; i := i + 1; exit when i > 6; end loop; raise notice '%', i; end $$
do $$ declare x int := 1; begin declare x int := x + 1; begin raise notice '%', x; raise exception 'a%%b % %%%', x, null using hint = 'h'; exception when raise_exception then raise notice '% % %', sqlerrm, sqlstate, x; begin perform 1/0; exception when sqlstate '22012' or no_data_found then raise notice '%', sqlerrm is not null; end; raise notice '%', sqlstate; end; raise notice '%', x; end $$
do $$ begin case 3 when 1,2 then null; end case; end $$
do $$ declare x int := 5; begin case x % 3 when 1 then raise notice 'one'; when 2, 0 then case when x % 2 = 1 then raise notice 'odd'; else null; end case; else null; end case; if x % 2 = 0 then null; elsif x % 5 = 0 then raise notice 'five'; else null; end if; end $$
create function unterminated() returns int language sql as $$ select 'a $$

-- The interpreter's own errors have PostgreSQL's SQLSTATEs
do $$ begin for i in 1..null loop end loop; exception when null_value_not_allowed then raise notice 'bound'; end $$
do $$ begin execute null; exception when null_value_not_allowed then raise notice 'text'; end $$

-- Every overload is visible
create function overloaded(a bigint) returns int language sql as 'select 1'
create function overloaded(a text) returns int language sql as 'select 2'
select count(*) from pg_proc where proname = 'overloaded' and pg_function_is_visible(oid)
select count(*) > 2 from pg_proc where pg_function_is_visible(oid)

-- The largest LIMIT stands for none
select counting() > 0 from generate_series(1, 3) limit 9223372036854775807 offset 1
select counting() > 0 from generate_series(1, 3) limit null offset 1
