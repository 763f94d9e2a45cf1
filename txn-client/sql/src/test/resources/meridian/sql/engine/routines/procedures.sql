create table log(n int, what text)
create procedure note(n int, what text default 'none') language sql as 'insert into log values (n, what)'
call note(1)
call note(what => 'named', n => 2)
call note()
call note((select 1))
call note(sum(1))
call nope()
call now()
select note(1)
create procedure split(total int, out half int, inout rest numeric) language plpgsql as $$
  begin half := total / 2; rest := rest + total - half; call note(total, 'split'); end $$
call split(7, null, 0.5)
call split(7, 0.5)
create procedure one(inout text) language sql as $$ select upper($1) $$
call one('a')
do $$ declare h int; r numeric := 1; t text := 'x'; begin
  call split(9, h, r); raise notice '% % %', h, r, found;
  call split(rest => r, total => 3, half => h); call one(t); raise notice '% % %', h, r, t;
  execute 'call note($1)' using h; end $$
do $$ begin call split(9, null, 1); end $$
select * from log order by 1, 2
create procedure fails() language plpgsql as $$ begin insert into log values (0); raise exception 'no'; end $$
call fails()
select count(*) from log
create function quiet() returns int stable language plpgsql as $$ begin call note(0); return 1; end $$
select quiet()
create procedure bad() strict language sql as 'select 1'
create procedure bad(a int default 1, out b int) language sql as 'select 1'
create or replace function fails() returns void language sql as ''
select proname, prokind, pronargs, prorettype::regtype, pg_get_function_result(oid), pg_get_functiondef(oid) from pg_proc
  where proname in ('split', 'fails', 'one') order by 1
select routine_type, data_type from information_schema.routines where routine_name = 'split'
alter procedure one rename to single
comment on procedure single(text) is 'shouts'
drop function single(text)
drop function single
drop procedure quiet()
drop procedure split(int, int, numeric)
drop routine single, quiet
refused: create procedure commits() language plpgsql as 'begin commit; end'
create schema inner_s
create table inner_s.log(n int)
create function counted() returns text security definer set search_path = inner_s, pg_temp set app.who to 'f'
  language plpgsql as $$ begin return (select count(*) from log) || current_setting('app.who'); end $$
select counted(), (select count(*) from log), current_setting('app.who') from generate_series(1, 2)
select prosecdef, proconfig, pg_get_functiondef(oid) from pg_proc where proname = 'counted'
alter function counted() reset search_path security invoker stable set time zone 'Asia/Tokyo'
select counted(), prosecdef, provolatile, proconfig from pg_proc where proname = 'counted'
alter function counted() set timezone = 'nowhere'
alter function counted() reset all
select proconfig from pg_proc where proname = 'counted'
create function lost() returns bigint set search_path = '' language sql as 'select count(*) from log'
create function sets() returns text set app.who = 'a' language plpgsql as $$
  begin set app.who = 'b'; return current_setting('app.who'); end $$
select sets()
show app.who
drop schema inner_s cascade
-- A loop computes the rows of a query with effects only as it needs them.
create table orders(id serial primary key, k int)
create table items(parent int references orders, k int)
create function new_order(x int) returns int language sql as 'insert into orders(k) values (x) returning id'
create procedure fill(n int) language plpgsql as $$ declare r record; begin
  for r in select k, new_order(k) from generate_series(1, n) k loop
    insert into items values (currval('orders_id_seq'), r.k);
  end loop; end $$
create function filled(n int) returns void language plpgsql as 'begin call fill(n); end'
call fill(3)
select filled(65)
begin
call fill(12)
commit
select array_agg(parent || ':' || k order by parent, k) from items
do $$ declare r record; begin
  for r in select new_order(k) from generate_series(101, 105) k loop exit; end loop;
  for r in execute 'select new_order(k) from generate_series(111, 115) k' loop exit when r.new_order > 0; end loop; end $$
select array_agg(k order by k) from orders where k > 100
create function seen() returns bigint language sql as 'select count(*) from orders'
do $$ declare r record; begin
  for r in select id, k, seen() from orders where id < 4 or id > 80 order by id loop
    raise notice '% % %', r.id, r.k, r.seen;
    insert into orders(k) values (-1);
    update orders set k = k + 1;
    begin delete from items; perform 1 / 0; exception when division_by_zero then null; end;
  end loop; end $$
do $$ declare r record; n int = 0; begin
  for r in select id, k, seen() from orders loop
    n = n + r.k;
    insert into orders(k) values (-1);
    update orders set k = k + 1;
  end loop; raise notice '%', n; end $$
do $$ declare r record; begin for r in select seen() from items loop truncate items; end loop; end $$
do $$ declare r record; begin for r in select seen() where false loop null; end loop; raise notice '% %', r, found; end $$
-- A loop with FOR UPDATE skips the rows that its body has changed before they are fetched.
create table jobs(id int primary key, done bool default false)
insert into jobs select generate_series(1, 80)
create temporary table local_jobs as table jobs
create procedure pair(source text, locking text) language plpgsql as $$ declare r record; ids int[]; begin
  for r in execute format('select id from %s order by id for %s', source, locking) loop
    ids = ids || r.id;
    execute format('update %s set done = not done where id = $1', source) using r.id + 1;
  end loop; raise notice '%', ids; end $$
call pair('jobs', 'update')
call pair('jobs', 'update skip locked')
call pair('jobs', 'share')
call pair('local_jobs', 'update')
create function thin() returns int language plpgsql as $$ declare r record; n int = 0; begin
  for r in select id from jobs order by id for update loop
    n = n + 1;
    delete from jobs where id = r.id + 15;
  end loop; return n; end $$
select thin()
select array_agg(id order by id) from jobs
-- FOR UPDATE also skips the rows that a change in WITH has changed.
create table queue(id int primary key, done bool default false, n int)
insert into queue(id, n) select g, g from generate_series(1, 3000) g
with f as (update queue set done = true where id = 1 returning id),
  n as (select id from queue where not done order by id limit 1 for update skip locked)
  select f.id, n.id from f, n
with f as (delete from queue where id = 2 returning id)
  update queue set done = true where id = (select id from queue where not done and exists(select from f)
  order by id limit 1 for update skip locked) returning id
with a as (update queue set done = true where id in (select id from queue where not done order by id limit 2 for update skip locked) returning id),
  b as (update queue set done = true where id in (select id from queue where not done order by id limit 2 for update) returning id)
  select id from a union all select id from b
with f as (update queue set done = true where id = 8) select id from queue where not done order by id limit 1 for update
-- A claim must not take further rows in place of those that it has changed itself.
update queue set done = true where id in (select id from queue where not done order by id limit 1200 for update skip locked)
update queue set done = true from (select n from queue where not done order by id limit 1200 for update skip locked) c where queue.n = c.n
with c as (select n from queue where not done order by id limit 300 for update skip locked)
  update queue set done = true from c where queue.n between c.n and c.n
select count(*), min(id) from queue where not done
