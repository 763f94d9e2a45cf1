create table account(
  id serial primary key,
  email varchar(80) not null check (email like '%_@_%') check (email ~* '^[a-z0-9._]+@[a-z.]+$'),
  state varchar(10) default 'new'::varchar check (state::text = any (array['new'::varchar, 'paid'::varchar]::text[])),
  kind text check (kind in ('a_b', 'c')) check (kind ~ '^(a_b|c)$') check (kind not ilike 'tmp\_%'),
  country char(2) default 'US',
  profile jsonb default '{}' check (jsonb_typeof(profile) = 'object') check (profile <> '[]'),
  side int,
  area float8 generated always as (power(side, 2)) stored,
  label varchar(100) generated always as (lower(email) || coalesce(kind, '')) stored,
  city text generated always as (profile ->> 'city') stored,
  born date default '2000-01-01',
  created timestamptz default now());
create unique index on account (lower(email)) where kind like 'a_%';
create index on account ((profile ->> 'city'));
insert into account(email, kind, profile, side) values ('a@b.c', 'a_b', '{"city": "Bern", "tags": ["x"]}', 3);
create view shown as select label, city, area, left(email, 3) as head, right(email, 1) as tail, email::varchar(3) as cut,
  coalesce(country, 'XX') as country, nullif(kind, '') as kind, profile -> 'tags' ->> 0 as tag, profile -> 'city' = '"Bern"' as home,
  profile in ('{"tags": ["x"], "city": "Bern"}', '["it''s ü", 1.50]') as known, '300.0' = to_jsonb(side * 100) as equal,
  case state when 'new' then 'N' else 'other' end as state, created::date > born as later, sqrt(area) as side,
  split_part(email, '@', 2) as host, starts_with(email, 'a') as early, regexp_replace(email, 'a|b', '', 'g') as rest
  from account where email like 'a%' and kind like 'a!_b' escape '!';
