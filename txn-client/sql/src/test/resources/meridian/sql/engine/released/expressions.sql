-- Expressions on which stored rows depend. See Recorder for the form of this file.
-- Each table e<n> has one expression, as a generated column or a check, and an index on it if the release allows that.
create type X_mood as enum ('sad', 'ok', 'happy')
create table X_sample(id int primary key, n int, p numeric(10, 2), d numeric, f double precision, r real, t text, b boolean, day date, at timestamp, m X_mood, j jsonb, y bytea, a int[], c char(4), tz timestamptz)
insert into X_sample values (0, 5, 2.50, 100.0, 2.5, 0.1, 'Straße', true, '2026-01-01', '2026-01-01 00:00:07.25', 'sad', '{"k": "a", "n": 1, "x": 1.50, "on": true, "tags": ["x", 2], "o": {"b": [1, "é"], "aa": null}}', '\x00ff', array[1, 2], 'ab', '2024-01-01 23:30:00-02')
insert into X_sample values (1, -7, -0.05, 0.00000012, -2.5, 1.5, ' İΟΣ ', false, '2020-02-29', '1999-12-31 23:59:59.999999', 'ok', '{"o": {"b": 1, "aa": 2}, "k": 1.50}', '\x00', array[3], 'x', '2019-12-31 23:00:00+00')
insert into X_sample values (2, 0, 0, 0, 1e10, 0, '', null, '2021-01-03', '2021-01-03', 'happy', '{}', '\x', '{}', '', '2020-01-01 00:00:00+00')
insert into X_sample values (3, 1000, 99999.99, 1.50, 1e-5, 1e9, 'a😀-1@b.c', true, null, null, null, '{"k": null, "n": "-3", "x": 1e2, "tags": [], "o": "İ\n"}', '\x616263', array[null, 1, 4], 'abcd', null)
insert into X_sample values (4, 3, 0.01, 2, 100, 3, 'A_ı', false, '0099-12-31', '2000-02-29 12:00:00', 'ok', '{"k": 1e-7, "n": -0, "x": 10000000000000000000000.10, "tags": [true], "o": [1.0, {"z": 1e2, "a": "\u0001"}]}', '\xff', array[2, 2], 'É', '2020-01-01 00:00:00.000001+00')
insert into X_sample values (5, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null)
-- The lines with a colon are the type of the generated column, or `check`, and the expression.
check: n > 0 and p >= 0
check: n between 0 and 9 or t is null
check: t <> '' and length(t) < 7
check: t in ('Straße', '') or not b
check: t like '%@%'
check: t ~ '^\w+$'
check: t ~* '^STRA'
check: r <= 0.1
check: f > 0.00001
check: r >= 0
check: d >= p
check: m <> 'ok'
check: m < 'happy'
check: day <= at and day > '2020-03-01'
check: (n is null) = (t is null)
check: coalesce(n, 1) not in (0, 5)
int: n / 2 + n % 4
int: round(f)
int: cast(f as int)
int: p
int: length(trim(t))
int: extract(year from day)
int: extract(millisecond from at)
numeric(12, 2): n * p
numeric(12, 3): round(p / 100, 3)
numeric: abs(d) + 1
numeric(20, 5): f
double precision: f * f
text: lower(t)
text: upper(t)
text: cast(f as text)
text: cast(r as text)
text: cast(d as text)
text: cast(p as text)
text: cast(b as text)
text: coalesce(t, '?') || '#' || n
text: case when n < 0 then 'minus' when n = 0 then t else 'plus' end
text: replace(t, 'a', 'b')
boolean: p > 1 and n is not null
check: t = any (array['Straße', ''])
check: abs(f) <= 2.5
int: day - date '2000-01-01'
int: strpos(t, '@')
timestamp: at + interval '1 month'
timestamp: date_trunc('hour', at)
double precision: sqrt(abs(n))
numeric(10, 2): greatest(n, p)
text: substring(t from 2 for 2)
text: split_part(t, '-', 2)
check: t ilike '%STRA%'
check: t not ilike '%i_σ%'
check: t ilike 'straße' or t ilike '%@B.C'
check: t like 'a!_%' escape '!' or t not like '%-%'
check: octet_length(y) = 2
check: y <> '\x00'
check: j <> '{}'
check: j = '{"k": 1.5, "o": {"b": 1, "aa": 2}}'
check: j @> '{"k": "a"}'
check: j ->> 'k' is not null
check: j -> 'k' is not null
check: jsonb_typeof(j) = 'object'
check: jsonb_typeof(j -> 'k') in ('string', 'number')
check: jsonb_array_length(j -> 'tags') > 0
check: jsonb_exists(j, 'tags')
check: (j ->> 'n')::int > 0
check: p / n > 0.4
check: d / 3 < 1
check: cardinality(a) between 1 and 2
check: 1 = any (a)
check: a @> array[1]
check: array_length(a, 1) > 1
check: c = 'ab'
check: c in ('ab', 'x')
check: length(c) = 2
check: c ~ '^[a-z]+ *$'
check: position('@' in t) > 0
check: tz > '2020-01-01 00:00:00+00'
check: tz < tz + interval '1 hour'
check: f between 0 and 100
check: num_nonnulls(n, t) = 2
text: j ->> 'k'
text: j ->> 'o'
text: j ->> 'n'
text: j -> 'o' ->> 'b'
text: j #>> '{o,aa}'
text: j -> 'tags' ->> 0
text: lower(j ->> 'k')
int: (j ->> 'n')::int
numeric: (j ->> 'x')::numeric
boolean: (j ->> 'on')::boolean
jsonb: j -> 'o'
text: j::text
numeric(10, 3): round(p / 3, 3)
numeric(30, 24): p / 7
numeric(30, 24): p / n
numeric(30, 24): n / p
numeric: n / 3.0
numeric: p * n / 7
numeric: (p + 1) / (p - 0.25)
numeric(10, 2): d / 3
numeric: d / 3
numeric(12, 2): p * (1 - n / 100.0)
double precision: f / 3
double precision: f / n
double precision: f * 2.5 + n
double precision: power(n, 2)
double precision: power(abs(n), 0.5)
text: regexp_replace(t, '[^a-z]', '', 'g')
text: regexp_replace(t, '(.)(.)', '\2\1')
text: c || '|'
text: upper(c)
text: md5(t)
text: left(t, 2) || right(t, 1)
text: lpad(n::text, 5, '0')
text: to_char(day, 'YYYY-MM')
int: a[2]
int: length(y)
date: at::date
date: day + n
date: (tz at time zone 'UTC')::date
text: trim(both 'S' from t)
