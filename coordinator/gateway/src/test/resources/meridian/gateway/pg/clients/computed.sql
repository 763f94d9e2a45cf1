-- Definitions whose values depend on meridian.conventions.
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
create view shown as select id, texts, assigned, whole, nullif(rounded, 0) as rounded, sum, bytes, f::int as i, concat(c, '|') as padded from computed;
