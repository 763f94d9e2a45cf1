-- Definitions whose values depend on whether JDBC or a gateway creates them.
create table computed(id serial, f float8, r real, n numeric, b boolean default true, c char(3) default 'a',
  texts text generated always as (b::text || ' ' || f::text || ' ' || r::text || ' ' || n::text) stored,
  assigned text generated always as (f) stored,
  whole bigint generated always as (f) stored,
  rounded float8 generated always as (round(f)) stored,
  sum float8 generated always as (f + 0.2) stored,
  bytes int generated always as (octet_length(c)) stored,
  check (to_char(id, 'FM000') like '0__'));
insert into computed(f, r, n) select x, x, x::float8
  from (values (5), (0), (0.1), (2.5), (-2.5), (120), (0.001), (-0.00012), (0.0000001), (1500000), (10000000), (-12345678.5), (null)) v(x);
create view shown as select id, texts, assigned, whole, nullif(rounded, 0) as rounded, sum, bytes, f::int as i, concat(c, '|') as padded,
  (chr(128512) || id) like '___' as units, round(sqrt(abs(n))::numeric, 8) as root, (to_jsonb(id) -> 0)::text as element,
  case when id > 3 then '10.0.0.10'::inet else '10.0.0.8' end > '10.0.0.9' as above,
  (select host(max(ip)) from (values ('10.0.0.10'::inet), ('10.0.0.9')) v(ip)) as highest,
  (select ip::text from (values ('10.0.0.10'::inet), ('10.0.0.9')) v(ip) order by v.ip limit 1) as lowest
  from computed;
