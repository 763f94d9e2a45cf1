-- Statements for QueriesAsPostgresTest, one on each line. One that Meridian refuses with 0A000 ends with '-- refused'.
create table dept(id int primary key, name varchar(20))
create table emp(id int primary key, dept int, name varchar(20), pay numeric(10,2), r real, f double precision, s smallint, ok boolean, d date, ts timestamp, c char(4))
insert into dept values (1,'ops'),(2,'dev'),(3,'law')
insert into emp values (1,1,'Ada',100.50,0.15,0.1,1,true,date '2024-01-31',timestamp '2024-01-31 10:30:00','ab')
insert into emp values (2,1,'bob',200.00,9.8,2.5,2,false,date '2024-02-29',timestamp '2024-03-01 23:00:00','abcd')
insert into emp values (3,2,'Cy',50.25,1.5,1.15,3,true,date '2023-12-25',timestamp '2023-12-25 00:00:01','x')
insert into emp(id) values (4)

-- 80 queries on which H2 and PostgreSQL disagree
with recursive w(n) as (select 1 union select n % 3 + 1 from w) select n from w
select e.id, d.id from emp e full join dept d on e.dept = d.id
select interval '1 month 2 days'
select d + (id || ' days')::interval from emp
select (select max(e.id)) from emp e
select interval '1 day' / 7
select n from generate_series(0.5, 2, 0.5) g(n)
select d.id, count(e.*) from dept d left join emp e on e.dept = d.id group by d.id
select to_char(interval '90 minutes', 'HH24:MI')
select position('\x02'::bytea in '\x0102'::bytea)
with w as (select random() as x) select a.x = b.x from w a, w b
select id from emp order by id limit 1 for update skip locked
select d.id, x.id from dept d, lateral (select id from emp where dept = d.id order by pay desc limit 1) x
select dept, sum(pay) from emp group by rollup(dept)
select dept, ok, count(*) from emp group by grouping sets ((dept), (ok))
select dept from emp except all select id from dept
select dept from emp intersect all select id from dept
select distinct on (dept) name from emp order by dept, pay desc
select n from generate_series(1, 3) n
select generate_series(1, 3)
select x::date from generate_series(date '2024-01-01', date '2024-01-03', interval '1 day') g(x)
select id / 2, count(*) from emp group by id / 2 having id / 2 > 0
select date_trunc('month', ts)::date, count(*) from emp group by date_trunc('month', ts)
select 1 union all (with w as (select 2 as n) select n from w)
with recursive w(x) as (select date '2024-01-01' union all select x + 1 from w where x < date '2024-01-03') select x from w
select id from emp where name like (select min(name) from emp)
select (select id from emp order by id limit 1 offset d.id) from dept d
select x.rank from (select rank() over (order by id) from emp) x
select id from emp where ts - timestamp '2024-01-01 00:00:00' > '1 day'
select id from emp where ok = 't'
select to_char(d, 'YYYY-MM-01') from emp
select id, lag(id, -1) over (order by id) from emp
select string_agg(name, name order by id) from dept
select count(*) from (select * from emp join dept on emp.dept = dept.id) x
select row_number() over (order by id rows unbounded preceding) from emp
select '{"a":1,"b":2}'::jsonb - 'a'
select ('{"n":3}'::jsonb -> 'n')::int
select d + interval 'P1M' from emp
select id from emp where ts - timestamp '2024-01-01 00:00:00' > interval '1 month'
select d + case when ok then interval '1 month' else interval '7 days' end from emp
select '2024-06-01' - d from emp
select d + s from emp
select id from emp where id in (1, 3000000000)
select time '23:00:00' + interval '2 hours'
select 2 ^ 10
select id & 1, id << 2 from emp
select id from emp where name similar to '(A|b)%'
select id from emp where name like any (array['A%', 'C%'])
select (date '2024-01-01', date '2024-02-01') overlaps (date '2024-01-15', date '2024-03-01')
select (d || ' 10:00:00')::date from emp
select id from emp order by pay limit 1
select '😀' like '_'
select upper('ß')
select octet_length(c), concat(c, '|') from emp
select id from emp where r = 0.15
select (interval '2 days')::text
select avg(pay) from emp
select row(1, 'a')::text
select array[1, null] = array[1, null]
select 1 / 7.0
select round(f) from emp
select round(1000 * power(1.15, 3), 2)
select f + 0.2 from emp
select round((f * 3)::numeric, 1) from emp
select coalesce(r, 0) from emp
select (1e20::float8)::text
select timestamp '2024-01-10 00:00:00' + interval '-1 2' day to hour
select trim(both '' from ' a ')
select quote_ident('abc')
select avg(dept) from emp
select (1.50::numeric)::text
select ('{"b":1,"a":2,"a":3}'::jsonb)::text
select extract(hour from 36 * interval '1 hour')
select timestamp '2024-01-01 00:00:00' + 1.5 * i from (select interval '1' hour as i) x
select extract(minute from i) from (select interval '90' minute as i) x
select substring('abcd' from '(a|ab)c?')
select case when true then 1 else 2.5 / 0 end / 2
select f * 1e308::float8 from emp
select array_to_string(array[true, false], ',')
select date_trunc('month', d)::text from emp

-- 100 queries of applications and reports
select d.id, x.k from dept d left join (select dept, 1 as k from emp group by dept) x on x.dept = d.id where x.k is null
select d.id, x.n from dept d left join (select dept, coalesce(max(s), 0) as n from emp group by dept) x on x.dept = d.id and x.n > 2
select d.id, e.id, m.id from dept d left join emp e on e.dept = d.id right join emp m on m.id = e.id + 1
select d.id, e.id from dept d left join (emp e join emp m on m.id = e.id + 1) on e.dept = d.id and m.ok
select id from (select distinct on (dept) id, dept from emp order by dept, id) x where id > 1
select id from dept where id > all (select dept from emp where id > 9)
select id, dept in (select id from dept where false) from emp
select id from emp where id > 1.5 and id < 3.5
select id from emp where pay in (100.5, 50.251)
select count(*) from emp where false group by ()
select 1 from emp having 1 = 1
select 1 from emp order by count(*)
select id, (select count(*) from emp e where e.dept = d.id having count(*) > 1) from dept d
select id from dept d where exists (select max(id) from emp where dept = d.id)
select id from dept d where exists (select 1 from emp where dept = d.id offset 1)
select dept as id, count(*) from emp group by dept having max(id) > 2
select -id as id from emp order by id + 0 limit 1
select id, sum(pay) over (order by dept range between 1 preceding and current row) from emp
select id, lag(id, 1, 0.5) over (order by id) from emp
select sum(sum(id)) over () / 4 from emp group by dept
select sum(count(*)) over () / 3 from emp group by dept
select sum(n) / count(*) from (select count(*) as n from emp group by dept) x
select floor(id) / 2, ceil(id) / 2 from emp
select round(id) / 2 from emp
select sign(pay) / 2 from emp
select trunc(id) / 2 from emp
select length(name) / 2 from emp
select nullif(id, 1.5) / 2 from emp
select x / 2 from (select 1 as x union all select 2.5) u
select x / 2 from unnest(array[1, 2.5]) u(x)
select sum(x) / 4 from generate_series(1, 4) g(x)
select sum(length(name)) / count(*) from emp
select sum(position('b' in name)) / 2 from emp
select sum(d - date '2024-01-01') / 4 from emp
select 5. / 2, 1e1 / 4
select percentile_disc(0.5) within group (order by id desc), mode() within group (order by dept) from emp
select (dept, id) is null, (dept, id) is not null from emp
select id from emp where name not like 'A\_%' and name between 'A' and 'Z'
select id from emp where c = 'ab ' or c::varchar(2) = 'x'
select extract(day from ts - d), extract(hour from d - ts) from emp
select d + interval '1 month' + interval '1 month' from emp
select ts - interval '1 month 1 day' from emp
select extract(epoch from interval '1 year'), extract(epoch from interval '1 month')
select date_trunc('week', ts), extract(week from d) from emp
select id from emp where d = '2024-01-31' or d > ts
select greatest('10', id) from emp
select case when ok then '10' else id end + 1 from emp
select log(100), log(2, 8), mod(-7, 2.5)
select id from emp where not ok = false is true
select d.name, count(e.id), coalesce(sum(e.pay), 0) from dept d left join emp e on e.dept = d.id group by d.name
select d.id, d.name, count(*) from dept d join emp e on e.dept = d.id group by d.id
select id, round(100 * pay / sum(pay) over (), 1) from emp
select id, sum(pay) over (partition by dept order by id) from emp
select count(*) filter (where ok), count(distinct dept), bool_or(ok) from emp
select id from emp e where pay > (select avg(pay) from emp where dept = e.dept)
select id from dept where id not in (select dept from emp)
select id from dept d where not exists (select 1 from emp where dept = d.id)
select id from emp where (dept, id) > (1, 1) order by dept, id limit 2
select id from emp where id = any (array[1, 3])
select id from emp where name ilike 'a%' or name ~ '^C'
select dept, string_agg(name, ', ' order by id) from emp group by 1
select to_char(ts, 'YYYY-MM'), sum(pay) from emp group by 1
select extract(year from age(date '2030-01-01', d)) from emp
select extract(dow from d), extract(quarter from d) from emp
select extract(epoch from ts - timestamp '2023-12-01 00:00:00') from emp
select date '2024-06-01' - d from emp
select id from emp where ts >= '2024-01-01' and ts < date '2024-01-01' + interval '2 months'
select (date_trunc('month', ts) + interval '1 month' - interval '1 day')::date from emp
select pay::int, f::int from emp
select 7 / 2, -7 % 3, 7 / 2.0
select greatest(dept, 2), least(pay, 100) from emp
select case when ok then 'yes' else 'no' end || '!' from emp
select 'no. ' || id, concat_ws('-', id, name) from emp
select format('%s (%s)', name, id) from emp
select split_part('a@b.org', '@', 2), lpad(id::text, 4, '0') from emp
select regexp_replace(name, '[a-z]', '*', 'g') from emp
select array_length(string_to_array('a,b,c', ','), 1)
select (array_agg(name order by pay desc nulls last))[1] from emp
select percentile_cont(0.5) within group (order by pay) from emp
select round(stddev(pay), 2) from emp
select width_bucket(pay, 0, 300, 3) from emp
select row_to_json(d) ->> 'name' from dept d
select jsonb_array_length(jsonb_agg(jsonb_build_object('id', id))) from emp
select x ->> 'a' from jsonb_array_elements('[{"a":1},{"a":2}]'::jsonb) j(x)
select jsonb_set('{"a":1}'::jsonb, '{a}', '2') ->> 'a'
select '{"a":{"b":[1,2]}}'::jsonb #>> '{a,b,1}'
with recursive w(n, p) as (select 1, 'r'::text union all select n + 1, p || '/' || n from w where n < 3) select p from w
with w as (select dept, max(pay) as m from emp group by dept) select e.id from emp e join w on w.dept = e.dept and w.m = e.pay
select id from (select id, row_number() over (partition by dept order by pay desc) as n from emp) x where n = 1
select v.k, e.name from (values (1, 'x'), (9, 'long')) v(id, k) left join emp e using (id)
select name from emp union select name from dept
select sum(ok::int) * 100 / count(*) from emp
select sum(id::bigint) / count(*) from emp
select sum(id * 500000000) from emp
select id * 1000000000 from emp
select id from emp where dept is distinct from 1
select nullif(s, 2) * 20000 from emp
select d - lag(d) over (order by d) from emp where d is not null
select (select count(*) from (select 1 from emp where dept = d.id limit 5) x) from dept d

-- LATERAL and correlated subqueries in FROM
select d.id, x.id, x.pay from dept d left join lateral (select id, pay from emp where dept = d.id order by pay desc limit 1) x on true
select e.id, x.n from emp e cross join lateral (select count(*) n from emp where dept is not distinct from e.dept) x
select e.id, x.* from emp e, lateral (select e.pay * 2 p, e.name, e.ts, e.c, e.r) x where x.p > 101
select d.id, x.id, y.n from dept d, lateral (select id from emp where dept = d.id) x, lateral (select x.id + d.id n) y
select d.id, x.n from dept d, lateral (select y.n from emp e, lateral (select e.id * 10 + d.id n) y where e.dept = d.id) x
select d.id, x.n from dept d left join emp e on e.dept = d.id join lateral (select count(*) n from emp where id < e.id) x on x.n < 2
select * from (select d.id, x.n from dept d left join lateral (select id n from emp where dept = d.id) x on x.n > 1) y where id < 3
select d.id, v.n from dept d, lateral (values (d.id), (d.id * 2)) v(n)
select d.id, m.id, x.n from dept d, emp m left join lateral (select d.id + m.id n where m.ok) x on true
select d.id, (with w as (select id from emp where dept = d.id) select count(*) from w a, w b) from dept d
select d.id, (select count(*) from (select d.id k) x left join emp e on e.dept = x.k) from dept d
select d.id, (select count(x.k) from emp e left join ((select d.id k) x join dept y on y.id = x.k) on e.dept = x.k) from dept d
select d.id, (select coalesce(jsonb_agg(x), '[]') from (select id, name from emp where dept = d.id order by id) x) from dept d
select d.id, to_jsonb(x) from dept d left join lateral (select dept from emp where id = d.id + 2) x on true
select dept, (select count(*) from (select 1 from dept where id <= e.dept) x) from emp e group by dept
select id from dept d where id in (select k from (select d.id k) x where k > 1)

-- FULL JOIN, USING and DISTINCT ON
select * from dept full join (select dept id, pay from emp) e using (id)
select d.id, e.id, m.id from dept d full join emp e on e.dept = d.id and e.ok full join emp m on m.id = e.id + 2
select d.id, count(e.id) from dept d full join emp e on e.dept = d.id where e.id is null or d.id is null group by d.id
select * from dept a join dept b using (id) right join (select dept id from emp) c using (id)
select distinct on (id % 2) id from emp order by id % 2, pay desc nulls last limit 1
select d.id, (select distinct on (dept) name from emp where dept = d.id order by dept, pay) from dept d
select distinct d.id as first from dept d order by id

-- Grouping
select dept, ok, grouping(dept, ok), sum(pay), count(*) from emp group by cube(dept, ok)
select coalesce(upper(name), 'all'), sum(id) from dept group by rollup(upper(name)) having sum(id) > 1 order by grouping(upper(name)), 1 limit 2
select dept, count(*) from emp where false group by rollup(dept)
select dept, sum(dept), rank() over (order by sum(id)) from emp group by ok, rollup(dept)
select name || 'a', name || 'A' from dept group by name || 'A', name || 'a'
select * from (select 7 k, count(*) from emp group by 1) x
select dept, name from emp where id = 1 group by dept

-- Recursion
with recursive w(n) as (select 1 union all select n + 1 from w) select n from w limit 3
with recursive w as (select *, array[id] path from dept where id = 1 union all select d.*, path || d.id from dept d join w on d.id = w.id % 3 + 1 where d.id <> all(path)) select * from w
select d.id, (with recursive w(n) as (select d.id union all select n - 1 from w where n > 0) select sum(n) from w) from dept d
with recursive w(n) as (values (1) union all select x.n + 1 from (select n from w) x where n < 4) select a.n, b.n from w a join w b on b.n = a.n + 1
with recursive w(n) as (select 1 union select x.k from w, lateral (select id k from emp where id > w.n order by id limit 1) x) select * from w

-- Set-returning functions
select id, generate_series(1, id), unnest(array['a', 'b']) from dept
select unnest(array_agg(id)), count(*) from emp group by dept
select unnest(string_to_array(name, null)) c, count(*) from emp group by 1
select * from unnest(array[1, 2], array['a']) with ordinality
select d.id, g.* from dept d left join generate_series(2, d.id) with ordinality g(n, i) on true
select * from generate_series(timestamp '2024-01-31', '2024-04-30', '1 month')
select * from regexp_split_to_table('a, b,c', ',\s*') t, regexp_matches('a1b2', '(\w)(\d)', 'g') m
select * from jsonb_each('{"a": 1, "b": [null]}') e, jsonb_each_text('{"c": "x", "d": null}') t, jsonb_object_keys('{"k": 1}') k
select * from jsonb_to_recordset('[{"a": 1, "b": "x"}, {"a": 2, "c": [1]}]') r(a int, b text, c jsonb)
select * from current_schema()
select generate_subscripts(array[5, 6], 1)

-- JSON
create table doc(id serial primary key, tags jsonb, body jsonb)
insert into doc(tags, body) values ('["a", "b"]', '{"a": {"b": [1, 2]}, "n": null}'), ('["b"]', '{"t": true}'), (null, null)
select tags[0], tags[1], tags[-1], body['a']['b'][0], tags || '"c"', body || '{"z": 1}' from doc
select tags ? 'a', body ?| array['t', 'x'], body ?& '{a,n}', tags @> '"a"', '["a"]' <@ tags from doc
select tags - 0, tags - 'a', body - array['a', 't'], body #- '{a,b,-1}', jsonb_strip_nulls(body), jsonb_pretty(body) from doc
select jsonb_set(tags, '{5}', '1'), jsonb_set(body, '{x}', '1', false), jsonb_insert(body, '{a,b,0}', '9', true), (body -> 't')::bool from doc
select id, e, t from doc, jsonb_array_elements(tags) e, jsonb_array_elements_text(tags) t
select jsonb_extract_path_text(body, 'a', 'b', '1'), body ->> 'a', body ->> 't' || '!' from doc
select to_jsonb(d), to_jsonb(array[d]), to_jsonb(name), jsonb_build_object('d', d, 'f', 5::float8, 'n', 100::numeric) from dept d
select * from (select jsonb_agg(name order by id desc), jsonb_object_agg(id, pay order by id) from emp) x
select to_jsonb(ts), to_jsonb(ts::timestamptz), to_jsonb(d), to_jsonb(c), to_jsonb(pay) from emp

-- Other functions
select concat_ws(null, 'a', 'b'), format('%I %L %2$s %%', 'a b', 'it''s'), overlay('abc' placing 'X' from 2), to_hex(255), decode('00ff', 'hex')
select array[1, 2] @> array[2], array[1] && '{2}', array[1] || 2, array_position(array['a', 'b'], 'b'), (array[1, 2, 3])[2:], array_remove(array[1, null], null)
select age(timestamp '2024-03-01', ts), make_interval(days => id), date_bin('1 hour', ts, '2020-01-01'), interval '1 month' * 1.5 from emp
select max(age(ts, '2020-01-01')), count(*) filter (where age(ts, '2020-01-01') > '4 years') from emp
select id from emp where name not like all (array['A%', 'b__']) or name ilike any (select 'B%')
select from dept
create sequence s
select id, nextval('s') from dept order by -id limit 1

-- Changes
create table log(id int primary key, note text)
with gone as (delete from emp where id = 4 returning id) insert into log select id, 'gone' from gone returning *
with added as (insert into log values (5, 'x')) select count(*) from log
with a as (update log set note = 'y' where id = 5 returning *), b as (insert into log select id + 1, note from a returning id) select a.note, l.note, b.id from a join log l using (id), b
with a as (insert into log values (5, 'z'), (7, 'z') on conflict (id) do update set note = log.note || excluded.note returning *) select * from a limit 0
with a as (insert into log values (8, 'lost')) insert into log values (4, 'duplicate')
with a as (insert into log values (4, 'duplicate')) select 1
with w as (select 6 id) update log set note = 'w' from w where w.id = log.id
with w as (select 7 id) delete from log where id in (table w)
update log set note = d.name from dept d where d.id = log.id - 3 returning *
update log set note = e.name || d.name from emp e join dept d on d.id = e.dept where e.id = log.id - 4
delete from log using emp e where e.dept = log.id - 3 and e.dept = 1 returning log.id, e.dept
merge into log l using dept d on l.id = d.id + 3 when matched and d.id = 2 then do nothing when matched then delete when not matched then insert values (d.id, name)
insert into log values (9)
select * from log

-- Views
create view totals as with w as (select e.pay, d.name from emp e full join dept d on d.id = e.dept) select name, sum(pay), format('<%s>', name) from w group by rollup(name)
select * from totals where name is null or name > 'e'

-- Rows with NULL, and fractions of intervals
select (1, null) not in (select 7, 8 union select 9, 9)
select interval '1 month' / 2, interval '1 day' / (id + 6), 1.5 * interval '1 month', interval '3' year / (id + 1) from dept
select 'a' || interval '1 month 2 days', '1 month 2 days'::interval::text
select * from doc order by 2 limit 1
with s as (select id from dept order by id for update skip locked limit 1) update dept set name = 'x' from s where s.id = dept.id returning dept.id
select id, generate_series(1, 10) from dept order by -id limit 4
create table bag(id int, n int)
insert into bag select id, 0 from dept
update bag set n = e.id from emp e, dept d where d.id = e.dept and e.id = bag.id and d.id = 1 returning bag.*
select hashtext(t), hashtextextended(t, n - 3)::text from (select n, left('Zoë names a lock with this text', n) t from generate_series(0, 30) n) texts
select interval '1.236' second(2), interval 'P1Y2M3DT4H5.5S'
select array[[1, 2], [3, 4]] || array[5, 6], array_cat(array[1, 2], array[[3, 4]]), array[['a', 'b']]::text[]::varchar[]
select exp(1234.5678)::text, exp(-3.5), ln(2.0)::text, log(1000.0), log(2.0, 1024), sqrt(2.0), sqrt(0.0), ln(1.0), exp(0.0)
select (1.000000000123 ^ (-2147483648))::text, power(-1.5, 3), power(2.0, 0.5), power(0.0, 0), ln(1.00000000000000000001), power(1.5, '2')
select ln(0.0)
select power(-2.0, 0.5)
select exp(1000::float8)
select to_char(-34338492.2, '9.999EEEE'), to_char(0.00, '9.9EEEE'), to_char(100, 'FM999.'), to_char(100, '999.')
select count(*) between 800 and 1200 from generate_series(1, 1000) a, generate_series(1, 2) b where random() < 0.5
select * from (select 1 a, 2 b) n, lateral (values (n.*, 3)) v
with recursive r(n) as (select 1 union all select max(s.n) + 1 from (select * from r) s having max(s.n) < 3) select * from r
with recursive r(n) as (select 1 union all select max(n) + 1 from r having max(n) < 3) select * from r
