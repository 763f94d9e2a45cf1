-- Views, defaults, domains, names and what cannot be translated. See Recorder for the form of this file.
create type X_mood as enum ('sad', 'ok', 'happy')
create schema X_app
create sequence X_app.ids start with 7
create domain X_code as varchar(3) default 'abc' check (value <> 'bad')
create table X_app.d(id bigint default nextval('X_app.ids'), c X_code, m X_mood default 'ok', j jsonb default '{"a": []}', u uuid default gen_random_uuid(), at timestamptz default now(), x numeric(8, 2) default 1.5 * 3, s serial, a int[] default '{1,2}', ip inet default '10.0.0.1')
create table X_t(id int primary key, n int, p numeric(10, 2), t text, b boolean, day date, m X_mood, j jsonb)
insert into X_t values (0, 5, 2.50, 'Straße', true, '2026-01-01', 'sad', '{"a": 2, "b": 1}'), (1, -7, -0.05, ' İΟΣ ', false, '2020-02-29', 'ok', '{}'), (2, 0, 0, '', null, '2021-01-03', 'happy', null)
create view X_v0 as select id, t, m from X_t t where n > -10 and m >= 'ok'
create view X_v1 as select x.id, y.t from X_t x left join X_v0 y on x.id = y.id
create view X_v2 as select b, count(*) as c, sum(p) as s, max(day) as latest from X_t t group by b having count(*) > 0
create view X_v3 as select id from X_t t where exists (select 1 from X_t other where other.n < t.n) union all select 9
create view X_v4 as select id, rank() over (order by n desc) as place, lower(t) || '!' as loud from X_t t order by id limit 2
create view X_v5 as with big as (select id, n from X_t t where n >= 0) select big.id, (select max(n) from X_t t) as most from big
create view X_v6 as select s.id, case when s.n in (0, 5) then 'yes' else 'no' end as answer from (select id, n from X_t t) s
create view X_v7 as select d.c, d.j ->> 'a' as a, t.day + 1 as due from X_app.d d join X_t t on t.id = d.s
create view X_v8 as select id, j = '{"b": 1, "a": 2}' as same, j ->> 'a' as a from X_t t

-- Names with capitals, without quotes and with them.
create type X_Level as enum ('Low', 'High')
create sequence X_Tickets
create table X_Customer(CustomerId int primary key, FullName text constraint X_NameGiven check (FullName <> ''), Grade X_Level default 'Low', "Order" int, Ticket bigint default nextval('X_Tickets'), NameLength int generated always as (length(FullName)) stored)
create index X_ByName on X_Customer(FullName)
create function X_Shout(Word text) returns text language sql as 'select upper(Word)'
create function X_Tidy() returns trigger language plpgsql as 'begin new.FullName := trim(new.FullName); return new; end'
create trigger X_TidyName before insert on X_Customer for each row when (new.CustomerId > 0) execute function X_Tidy()
create view X_Names as select CustomerId, X_Shout(FullName) as Loud from X_Customer
insert into X_Customer(CustomerId, FullName) values (1, ' Ada ')
create table X_Sale(Id int primary key, Buyer int constraint X_SaleBuyer references X_Customer on delete cascade)
insert into X_Sale values (1, 1)

-- An index on lower(x), H2's ON UPDATE, and times with nanoseconds.
create table X_login(id int primary key, mail text, n int)
create unique index X_login_mail on X_login(lower(mail))
create index X_login_loud on X_login(upper(mail))
insert into X_login values (1, 'Ada@Mail.org', 0), (2, 'İris@mail.org', 0), (3, 'ΟΔΟΣ', 0), (4, 'Straße', 0)
insert into X_login select g, 'user' || g, 0 from generate_series(5, 40) s(g)
create table X_touched(id int primary key, note text, changes int default 0 on update 1, at timestamp default '2000-01-01' on update localtimestamp)
insert into X_touched(id, note) values (1, 'a'), (2, 'b'), (3, 'c')
create table X_fine(at timestamp(9) primary key, zoned timestamp(9) with time zone unique, clock time(9), n int)
insert into X_fine values ('2020-01-02 03:04:05.123456789', '1969-12-31 23:59:59.000000001+00', '03:04:05.00000001', 1), ('2020-01-02 03:04:05.123456788', null, null, 2)

-- These have no translation.
create table X_odd(id int primary key, t text, constraint X_sounds check (soundex(t) <> 'X000'), constraint X_round check (sin(id) < 0.9))
create unique index X_odd_sine on X_odd((sin(id)))
insert into X_odd values (1, 'Ada')
create view X_hashed as select ora_hash(id) h from X_odd
