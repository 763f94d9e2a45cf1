-- For UpgradeTest: the queries of the views v0, v1 and so on.
select id, t, m from t where n > -10 and m >= 'ok'
select x.id, y.t from t x left join v0 y on x.id = y.id
select b, count(*) as c, sum(p) as s, max(day) as latest from t group by b having count(*) > 0
select id from t where exists (select 1 from t other where other.n < t.n) union all select 9
select id, rank() over (order by n desc) as place, lower(t) || '!' as loud from t order by id limit 2
with big as (select id, n from t where n >= 0) select big.id, (select max(n) from t) as most from big
select s.id, case when s.n in (0, 5) then 'yes' else 'no' end as answer from (select id, n from t) s
select d.c, d.j ->> 'a' as a, t.day + 1 as due from app.d join t on t.id = d.s
