-- Each line runs on the j_, p_ and c_ tables, through JDBC and through a gateway with PostgreSQL's conventions.
-- One that is not a SELECT runs in a transaction that is
-- rolled back; ";;" separates its statements. The answer is that of the last statement, or the class of the first error.

-- Stored index entries are found by the keys that today's code computes
select (select min(id) from X_types where si = 7) a, (select count(*) from X_types where si < 7) b, (select count(*) from X_types t join X_types u on u.si = t.si) c
select (select min(id) from X_types where i = 300) a, (select count(*) from X_types where i < 300) b, (select count(*) from X_types t join X_types u on u.i = t.i) c
select (select min(id) from X_types where bi = 5000000000) a, (select count(*) from X_types where bi < 5000000000) b, (select count(*) from X_types t join X_types u on u.bi = t.bi) c
select (select min(id) from X_types where de = 1.5) a, (select count(*) from X_types where de < 1.5) b, (select count(*) from X_types t join X_types u on u.de = t.de) c
select (select min(id) from X_types where wide = 0.00000000000000000001) a, (select count(*) from X_types where wide < 0.00000000000000000001) b, (select count(*) from X_types t join X_types u on u.wide = t.wide) c
select (select min(id) from X_types where re = 1.5::real) a, (select count(*) from X_types where re < 1.5::real) b, (select count(*) from X_types t join X_types u on u.re = t.re) c
select (select min(id) from X_types where db = 0.1::float8) a, (select count(*) from X_types where db < 0.1::float8) b, (select count(*) from X_types t join X_types u on u.db = t.db) c
select (select min(id) from X_types where bo = true) a, (select count(*) from X_types where bo < true) b, (select count(*) from X_types t join X_types u on u.bo = t.bo) c
select (select min(id) from X_types where ch = 'ab') a, (select count(*) from X_types where ch < 'ab') b, (select count(*) from X_types t join X_types u on u.ch = t.ch) c
select (select min(id) from X_types where vc = '😀') a, (select count(*) from X_types where vc < '😀') b, (select count(*) from X_types t join X_types u on u.vc = t.vc) c
select (select min(id) from X_types where tx = 'ｚ ') a, (select count(*) from X_types where tx < 'ｚ ') b, (select count(*) from X_types t join X_types u on u.tx = t.tx) c
select (select min(id) from X_types where bin = '\x00ff00'::bytea) a, (select count(*) from X_types where bin < '\x00ff00'::bytea) b, (select count(*) from X_types t join X_types u on u.bin = t.bin) c
select (select min(id) from X_types where da = date '2024-02-29') a, (select count(*) from X_types where da < date '2024-02-29') b, (select count(*) from X_types t join X_types u on u.da = t.da) c
select (select min(id) from X_types where ti = time '12:34:56.789012') a, (select count(*) from X_types where ti < time '12:34:56.789012') b, (select count(*) from X_types t join X_types u on u.ti = t.ti) c
select (select min(id) from X_types where ts = timestamp '2024-02-29 12:34:56.789012') a, (select count(*) from X_types where ts < timestamp '2024-02-29 12:34:56.789012') b, (select count(*) from X_types t join X_types u on u.ts = t.ts) c
select (select min(id) from X_types where tz = timestamptz '2024-02-29 06:30:00+00') a, (select count(*) from X_types where tz < timestamptz '2024-02-29 06:30:00+00') b, (select count(*) from X_types t join X_types u on u.tz = t.tz) c
select (select min(id) from X_types where uu = 'ffffffff-ffff-ffff-ffff-ffffffffffff'::uuid) a, (select count(*) from X_types where uu < 'ffffffff-ffff-ffff-ffff-ffffffffffff'::uuid) b, (select count(*) from X_types t join X_types u on u.uu = t.uu) c
select id from X_sale where sold = '2023-01-01' and price = 0.5
select id from X_generated where low = 'pear'
select * from X_v_groups where city = 1
select count(*) n from X_dropped
insert into X_keyed select * from X_keyed where n = 1
insert into X_keyed select * from X_keyed where n = 2
insert into X_keyed select * from X_keyed where n = 3
delete from X_types where id = 3 ;; select count(*) n from X_types where vc = '😀'
update X_types set id = id + 10 ;; select * from X_types

-- Types keep their limits
insert into X_types(id, vc) values (9, repeat('x', 21))
insert into X_types(id, si) values (9, 32768)
insert into X_types(id, de, ti0, ts3, ch) values (9, 1.23456, '01:02:03.2', '2024-01-01 00:00:00.12345', 'a') returning de, ti0, ts3, ch

-- Keys, references and sequences
insert into X_city(name) values ('Ghent')
insert into X_city(name) values (null)
insert into X_city(name) values ('Ypres') returning id > 4 a
insert into X_city(name) values ('Ghent') on conflict (name) do update set parent = 4 returning id, parent
insert into X_sale(id, city) values (9, 99999)
insert into X_sale(id, city, item) values (9, 1, 'red apple')
delete from X_city where id = 1 ;; select (select count(*) from X_sale) a, (select count(parent) from X_city) b
update X_city set id = -3 where id = 3 ;; select city from X_sale where id = 5
delete from X_pair where a = 1 ;; select a, b from X_child
delete from X_pair where a = 2
insert into X_child(c, d) values (2, 'y') on conflict on constraint X_child_once do nothing ;; select count(*) n from X_child
insert into X_heap values (1, 'same') ;; select * from X_heap
insert into X_numbered(note) values ('three') returning id > 1005 and id % 5 = 0 a, s > 2 b, up > 110 and up % 10 = 0 c, down < -2 d
insert into X_numbered(id) values (1)
insert into X_heap(a) values (nextval('X_restarted')) returning a >= 5000 b

-- Defaults and generated columns are computed anew
insert into X_defaults(id) values (2) returning *
insert into X_volatile(id) values (1), (2) ;; select bool_and(a > now() - interval '1 hour' and b > now() - interval '1 hour' and c >= current_date - 1 and d > localtimestamp - interval '1 hour' and e > localtimestamp - interval '1 hour') a, bool_and(f > now() + interval '29 days') b, count(distinct g) c, count(distinct h) d, bool_and(i > extract(epoch from now()) - 3600) e from X_volatile
delete from X_generated ;; insert into X_generated(id, n, p, t, d, s) select id, qty, price, item, sold, seen from X_sale returning *
update X_generated set n = -9, t = 'Xy😀z', d = '2021-01-03' where id = 1 returning *
insert into X_generated(id, t) values (9, 'PEAR')
insert into X_altered(id, small, price) values (4, 21, 1.2345) returning *
update X_altered set small = small + 1 returning *
insert into X_altered(id, small) values (4, 0)
insert into "X_Odd name"("select") values (4) returning *
insert into "X_Odd name"("select", "a""b") values (4, 0)
insert into X_h2_columns(id, t, z) values (7, 'abc', null) returning *
update X_h2_columns set t = 'x' returning *
insert into X_h2_columns(id, t) values (7, 'ABC')
insert into X_h2_columns(id, t) values (7, 'q')

-- Checks: two rows that pass all, and one that fails each
insert into X_checked(id) values (1) returning id
insert into X_checked values (1, 10, 'paid', 'a@b.org', 'A_1', ' é😀z ', 1.5, 8, '2024-03-01', '2029-12-31 21:59:59+00', '\x0000', 'good', '{"a": 1}', -1.5, 'y', '2024-01-01', '2024-01-31', 1, 4) returning id
insert into X_checked(id, a) values (1, 11)
insert into X_checked(id, b) values (1, 'NEW')
insert into X_checked(id, c) values (1, 'a@bxorg')
insert into X_checked(id, d) values (1, 'AB1')
insert into X_checked(id, e) values (1, '  ')
insert into X_checked(id, f) values (1, 1.25)
insert into X_checked(id, g) values (1, 6)
insert into X_checked(id, h) values (1, '2024-03-03')
insert into X_checked(id, i) values (1, '2029-12-31 22:00:00+00')
insert into X_checked(id, j) values (1, '\x00')
insert into X_checked(id, k) values (1, 'so bad')
insert into X_checked(id, l) values (1, '{}')
insert into X_checked(id, m) values (1, -1.75)
insert into X_checked(id, n) values (1, 'z')
insert into X_checked(id, lo, hi) values (1, '2024-01-01', '2024-02-01')
insert into X_checked(id, x) values (1, 1)
insert into X_checked(id, x, y) values (1, 3, 4)
insert into X_checked(id, x, y) values (1, 101, 1)

-- Stored definitions can be changed
alter table X_checked drop constraint X_checked_pair ;; insert into X_checked(id, x) values (1, 5) returning id
alter table X_altered rename column new_name to newer ;; select * from X_v_renamed
alter table X_generated add column more int default 4 ;; update X_generated set n = 8 where id = 1 returning more, half

-- What 0.4.0 added.
select * from X_app.task
select * from X_app.urgent
select * from X_totals
refresh materialized view X_totals ;; select * from X_totals
select id, row_number() over (order by state, id) a from X_job where state is not null

-- Stored index entries are found by the keys that today's code computes
select id from X_job where lower(name) = 'paint' and state = 'new'
select id from X_job where fee = 7.5 and fee > 1
select id from X_job where length(name) + id = 8
select id from X_job where fee * 2 = 15
select id from X_job where doc ->> 'k' = 'b'
select id from X_job where state = 'held'
select id from X_job where host = '2001:db8::1'
select id from X_job where tags @> array['a']
check table X_job, X_step, X_exact, X_functions, X_app.task
select note from X_exact where n = 1.50
select note from X_exact where n > -2 and n < 1
insert into X_job(name) values ('pAINT')
insert into X_job(name, state) values ('pAINT', 'done') returning name
insert into X_job(name) values ('pAINT') on conflict (lower(name)) where state = 'new' do update set fee = 9 returning id, fee
insert into X_job(sizes) values (array[3, -1])
insert into X_exact values (-1.500, 'again')
update X_job set state = 'done' where id = 1 ;; insert into X_job(name) values ('paint') returning name, state, fee

-- Types and definitions keep their rules
insert into X_job(state) values ('absent')
insert into X_job(fee) values (-1)
insert into X_job(fee) values (null)
insert into X_job(land) values ('Belgium')
insert into X_job(host) values ('10.1.2')
insert into X_app.task(job, title) values (1, 'third') returning id > 2 a, level
insert into X_app.task(job) values (99999)
insert into X_app.task(title) values ('first')
delete from X_job where id = 1 ;; select * from X_step
insert into X_functions(id, t) values (2, 'x-y-z') returning *
insert into X_functions(id, t) values (2, 'none')
insert into X_conventions(id, b, f) values (2, false, 0.5) returning *
alter type X_state rename value 'open' to 'begun'
drop type X_app.level
drop schema X_app
insert into X_results(id, n, t, c, j, d, b, a) values (2, 7, 'a', 'yz', '{"k": "v", "a": {"b": 1e2}}', '2023-01-31', '\x61', array[1, 2, 3, 4, 9]) returning *
insert into X_results(id, t) values (2, 'b')
select id from X_results where n::text || t = '10aab'

-- Format 3
select X_double(21) a, X_double('ab'::text) b, X_sold(1) c, X_sold(null) d, X_grade(11) e, X_grade(null) f, X_sum_to(4) g, X_safe(1, 0) h, X_next_state('new') i, X_counted('X_city') j, X_replaced() k, X_app.label('low') l
insert into X_account(id, owner) values (4, ' cy '), (5, 'skip') ;; select * from X_account
insert into X_account(id, owner, balance) values (4, 'cy', -1)
insert into X_account(id, owner) values (500, 'cy')
update X_account set balance = balance + 100 * id ;; select what, account, before, after from X_audit
update X_account set owner = 'new name' where id = 2 returning *
delete from X_account where id = 2 ;; select (select count(*) from X_card) a, (select max(what) from X_audit where after is null) b
drop trigger X_account_tidy on X_account ;; insert into X_account(id, owner) values (5, 'skip') returning owner
drop function X_tidy()
insert into X_egg values (2, 2) ;; insert into X_hen values (2, 2) ;; set constraints all immediate ;; select * from X_egg
insert into X_egg values (2, 2) ;; set constraints all immediate
insert into X_hen values (2, 2)
set constraints all deferred ;; insert into X_hen values (2, 2) ;; select * from X_hen

-- Format 4
select id from X_placed where upper(name) = 'TWO'
insert into X_placed(name) values ('one')
insert into X_placed(name) values ('three') returning id > 2 a, state, fee
delete from X_placed where id = 1 ;; select * from X_attached
select id from X_moved where note = 'before'
update X_everywhere set name = 'changed' where id = 1 ;; select * from X_everywhere
insert into X_everywhere values (3, 'too')
select id from X_homed where home = 'west'
select home from X_homed where mail = 'b@west'
insert into X_homed values ('east', 2, 'b@west')
insert into X_homed values ('nowhere', 2, null)
update X_homed set home = 'east' where id = 2 ;; select * from X_homed
select count(*) n from X_unplaced
