-- Rows and index entries. See Recorder for the form of this file. The tests repeat the changes of each table.
create type mood as enum ('sad', 'glad')
create domain price as numeric(6,2)

-- Each type in a row, a primary key and two indexes. The row 1 has the lower value, and the rows 2 and 4 have the higher.
create table type0 (n int, k boolean, v boolean, u boolean unique, primary key (k, n))
create index on type0 (u, k)
insert into type0 values (1, false, false, false), (2, true, true, null), (3, true, null, null)
update type0 set u = k, n = 4 where n = 3
create table type1 (n int, k smallint, v smallint, u smallint unique, primary key (k, n))
create index on type1 (u, k)
insert into type1 values (1, -32768, -32768, -32768), (2, 300, 300, null), (3, 300, null, null)
update type1 set u = k, n = 4 where n = 3
create table type2 (n int, k int, v int, u int unique, primary key (k, n))
create index on type2 (u, k)
insert into type2 values (1, -2, -2, -2), (2, 2147483647, 2147483647, null), (3, 2147483647, null, null)
update type2 set u = k, n = 4 where n = 3
create table type3 (n int, k bigint, v bigint, u bigint unique, primary key (k, n))
create index on type3 (u, k)
insert into type3 values (1, 0, 0, 0), (2, 9223372036854775807, 9223372036854775807, null), (3, 9223372036854775807, null, null)
update type3 set u = k, n = 4 where n = 3
create table type4 (n int, k numeric(8,2), v numeric(8,2), u numeric(8,2) unique, primary key (k, n))
create index on type4 (u, k)
insert into type4 values (1, -1.50, -1.50, -1.50), (2, 123456.78, 123456.78, null), (3, 123456.78, null, null)
update type4 set u = k, n = 4 where n = 3
create table type5 (n int, k numeric, v numeric, u numeric unique, primary key (k, n))
create index on type5 (u, k)
insert into type5 values (1, -0.001, -0.001, -0.001), (2, 12345678901234567890.5, 12345678901234567890.5, null), (3, 12345678901234567890.5, null, null)
update type5 set u = k, n = 4 where n = 3
create table type6 (n int, k real, v real, u real unique, primary key (k, n))
create index on type6 (u, k)
insert into type6 values (1, -1.5, -1.5, -1.5), (2, 0.25, 0.25, null), (3, 0.25, null, null)
update type6 set u = k, n = 4 where n = 3
create table type7 (n int, k double precision, v double precision, u double precision unique, primary key (k, n))
create index on type7 (u, k)
insert into type7 values (1, -2.5, -2.5, -2.5), (2, 1024.125, 1024.125, null), (3, 1024.125, null, null)
update type7 set u = k, n = 4 where n = 3
create table type8 (n int, k text, v text, u text unique, primary key (k, n))
create index on type8 (u, k)
insert into type8 values (1, '', '', ''), (2, 'Zoë 😀', 'Zoë 😀', null), (3, 'Zoë 😀', null, null)
update type8 set u = k, n = 4 where n = 3
create table type9 (n int, k varchar(5), v varchar(5), u varchar(5) unique, primary key (k, n))
create index on type9 (u, k)
insert into type9 values (1, 'a ', 'a ', 'a '), (2, 'b', 'b', null), (3, 'b', null, null)
update type9 set u = k, n = 4 where n = 3
create table type10 (n int, k char(4), v char(4), u char(4) unique, primary key (k, n))
create index on type10 (u, k)
insert into type10 values (1, 'a', 'a', 'a'), (2, 'b c', 'b c', null), (3, 'b c', null, null)
update type10 set u = k, n = 4 where n = 3
create table type11 (n int, k bytea, v bytea, u bytea unique, primary key (k, n))
create index on type11 (u, k)
insert into type11 values (1, decode('00ff', 'hex'), decode('00ff', 'hex'), decode('00ff', 'hex')), (2, decode('01', 'hex'), decode('01', 'hex'), null), (3, decode('01', 'hex'), null, null)
update type11 set u = k, n = 4 where n = 3
create table type12 (n int, k date, v date, u date unique, primary key (k, n))
create index on type12 (u, k)
insert into type12 values (1, '1969-12-31', '1969-12-31', '1969-12-31'), (2, '2024-02-29', '2024-02-29', null), (3, '2024-02-29', null, null)
update type12 set u = k, n = 4 where n = 3
create table type13 (n int, k time(6), v time(6), u time(6) unique, primary key (k, n))
create index on type13 (u, k)
insert into type13 values (1, '00:00:00', '00:00:00', '00:00:00'), (2, '23:59:59.999999', '23:59:59.999999', null), (3, '23:59:59.999999', null, null)
update type13 set u = k, n = 4 where n = 3
create table type14 (n int, k timestamp, v timestamp, u timestamp unique, primary key (k, n))
create index on type14 (u, k)
insert into type14 values (1, '1969-12-31 23:59:59', '1969-12-31 23:59:59', '1969-12-31 23:59:59'), (2, '2024-01-01 12:00:00.000001', '2024-01-01 12:00:00.000001', null), (3, '2024-01-01 12:00:00.000001', null, null)
update type14 set u = k, n = 4 where n = 3
create table type15 (n int, k timestamptz, v timestamptz, u timestamptz unique, primary key (k, n))
create index on type15 (u, k)
insert into type15 values (1, '1969-12-31 23:59:59+00', '1969-12-31 23:59:59+00', '1969-12-31 23:59:59+00'), (2, '2024-01-01 12:00:00.5+00', '2024-01-01 12:00:00.5+00', null), (3, '2024-01-01 12:00:00.5+00', null, null)
update type15 set u = k, n = 4 where n = 3
create table type16 (n int, k uuid, v uuid, u uuid unique, primary key (k, n))
create index on type16 (u, k)
insert into type16 values (1, '00000000-0000-0000-0000-000000000001', '00000000-0000-0000-0000-000000000001', '00000000-0000-0000-0000-000000000001'), (2, 'ffffffff-0000-4000-8000-000000000000', 'ffffffff-0000-4000-8000-000000000000', null), (3, 'ffffffff-0000-4000-8000-000000000000', null, null)
update type16 set u = k, n = 4 where n = 3
create table type17 (n int, k inet, v inet, u inet unique, primary key (k, n))
create index on type17 (u, k)
insert into type17 values (1, '10.0.0.1', '10.0.0.1', '10.0.0.1'), (2, '192.168.0.0/16', '192.168.0.0/16', null), (3, '192.168.0.0/16', null, null)
update type17 set u = k, n = 4 where n = 3
create table type18 (n int, k cidr, v cidr, u cidr unique, primary key (k, n))
create index on type18 (u, k)
insert into type18 values (1, '10.0.0.0/8', '10.0.0.0/8', '10.0.0.0/8'), (2, '192.168.0.0/16', '192.168.0.0/16', null), (3, '192.168.0.0/16', null, null)
update type18 set u = k, n = 4 where n = 3
create table type19 (n int, k mood, v mood, u mood unique, primary key (k, n))
create index on type19 (u, k)
insert into type19 values (1, 'sad', 'sad', 'sad'), (2, 'glad', 'glad', null), (3, 'glad', null, null)
update type19 set u = k, n = 4 where n = 3
create table type20 (n int, k price, v price, u price unique, primary key (k, n))
create index on type20 (u, k)
insert into type20 values (1, 1.25, 1.25, 1.25), (2, 2.50, 2.50, null), (3, 2.50, null, null)
update type20 set u = k, n = 4 where n = 3
create table type21 (n int, k int[], v int[], u int[] unique, primary key (k, n))
create index on type21 (u, k)
insert into type21 values (1, ARRAY[1, NULL], ARRAY[1, NULL], ARRAY[1, NULL]), (2, ARRAY[2], ARRAY[2], null), (3, ARRAY[2], null, null)
update type21 set u = k, n = 4 where n = 3
create table type22 (n int, k numeric(4,1)[], v numeric(4,1)[], u numeric(4,1)[] unique, primary key (k, n))
create index on type22 (u, k)
insert into type22 values (1, ARRAY[1.5], ARRAY[1.5], ARRAY[1.5]), (2, ARRAY[2.0, -3.5], ARRAY[2.0, -3.5], null), (3, ARRAY[2.0, -3.5], null, null)
update type22 set u = k, n = 4 where n = 3
create table type23 (n int, k text[], v text[], u text[] unique, primary key (k, n))
create index on type23 (u, k)
insert into type23 values (1, ARRAY[''], ARRAY[''], ARRAY['']), (2, ARRAY['a', 'b'], ARRAY['a', 'b'], null), (3, ARRAY['a', 'b'], null, null)
update type23 set u = k, n = 4 where n = 3
create table type24 (n int, k int, v json, u int unique, primary key (k, n))
create index on type24 (u, k)
insert into type24 values (1, 1, '[1,2]', 1), (2, 2, '{"a":null}', null), (3, 2, null, null)
update type24 set u = k, n = 4 where n = 3
create table type25 (n int, k int, v jsonb, u int unique, primary key (k, n))
create index on type25 (u, k)
insert into type25 values (1, 1, '[1, "a \" b"]', 1), (2, 2, '{"a":null}', null), (3, 2, null, null)
update type25 set u = k, n = 4 where n = 3

create table computed (id int primary key, s text, n numeric(5,2))
create unique index on computed (lower(s))
create index on computed (n) where id > 1
create unique index on computed (n, s) nulls not distinct
insert into computed values (1, 'A', 1), (2, 'B', 2.5), (3, null, null)
update computed set id = 4 where id = 1

create table altered (a int, b text, c int)
create index on altered (c)
insert into altered values (1, 'gone', 10), (2, 'gone', 20)
alter table altered drop column b
alter table altered add column d int default 7
alter table altered alter column d drop default
alter table altered add column e text

create table expiring (id serial primary key, until timestamptz)
create index on expiring (until)
alter table expiring set expiry (until)
insert into expiring (until) values (null), (null), (null)

create tablespace eu with (regions = 'oregon', survive = 'none')
create tablespace us with (regions = 'oregon', survive = 'none')
create table placed0 (home text, id int, email text, n int not null, primary key (home, id)) tablespace eu
create index on placed0 (n)
create unique index on placed0 (email)
insert into placed0 values ('eu', 1, 'a', 5), ('us', 1, 'b', 4), ('pg_default', 1, null, 3), ('eu', 2, 'c', 2), ('us', 2, 'd', 1)
update placed0 set home = 'us', id = 3 where email = 'c'
create table placed1 (home text, id int, email text, n int not null, primary key (home, id)) with (replicated)
create index on placed1 (n)
create unique index on placed1 (email)
insert into placed1 values ('eu', 1, 'a', 5), ('us', 1, 'b', 4), ('pg_default', 1, null, 3), ('eu', 2, 'c', 2), ('us', 2, 'd', 1)
update placed1 set home = 'us', id = 3 where email = 'c'
create table placed2 (home text, id int, email text, n int not null, primary key (home, id)) with (tablespace_column = 'home')
create index on placed2 (n)
create unique index on placed2 (email) tablespace pg_default
insert into placed2 values ('eu', 1, 'a', 5), ('us', 1, 'b', 4), ('pg_default', 1, null, 3), ('eu', 2, 'c', 2), ('us', 2, 'd', 1)
update placed2 set home = 'us', id = 3 where email = 'c'

-- Extreme values of each type, with the number of values that the release found to be smaller.
create table edge0 (id serial primary key, v boolean, smaller int)
create index on edge0 (v)
insert into edge0 (v) values (null), (cast(false as boolean)), (cast(true as boolean))
update edge0 e set smaller = (select count(*) from edge0 other where other.v < e.v)
create table edge1 (id serial primary key, v smallint, smaller int)
create index on edge1 (v)
insert into edge1 (v) values (null), (cast(-128 as smallint)), (cast(-127 as smallint)), (cast(-1 as smallint)), (cast(0 as smallint)), (cast(1 as smallint)), (cast(7 as smallint)), (cast(127 as smallint))
update edge1 e set smaller = (select count(*) from edge1 other where other.v < e.v)
create table edge2 (id serial primary key, v int, smaller int)
create index on edge2 (v)
insert into edge2 (v) values (null), (cast(-128 as int)), (cast(-127 as int)), (cast(-1 as int)), (cast(0 as int)), (cast(1 as int)), (cast(7 as int)), (cast(127 as int)), (cast(-2147483648 as int)), (cast(2147483647 as int)), (cast(256 as int)), (cast(-256 as int))
update edge2 e set smaller = (select count(*) from edge2 other where other.v < e.v)
create table edge3 (id serial primary key, v bigint, smaller int)
create index on edge3 (v)
insert into edge3 (v) values (null), (cast(-128 as bigint)), (cast(-127 as bigint)), (cast(-1 as bigint)), (cast(0 as bigint)), (cast(1 as bigint)), (cast(7 as bigint)), (cast(127 as bigint)), (cast(-9223372036854775808 as bigint)), (cast(9223372036854775807 as bigint))
update edge3 e set smaller = (select count(*) from edge3 other where other.v < e.v)
create table edge4 (id serial primary key, v numeric(40,2), smaller int)
create index on edge4 (v)
insert into edge4 (v) values (null), (cast(-128 as numeric(40,2))), (cast(-127 as numeric(40,2))), (cast(-1 as numeric(40,2))), (cast(0 as numeric(40,2))), (cast(1 as numeric(40,2))), (cast(7 as numeric(40,2))), (cast(127 as numeric(40,2))), (cast(1.5 as numeric(40,2))), (cast(-1.50 as numeric(40,2))), (cast(1E30 as numeric(40,2))), (cast(-1E30 as numeric(40,2))), (cast(0.01 as numeric(40,2)))
update edge4 e set smaller = (select count(*) from edge4 other where other.v < e.v)
create table edge5 (id serial primary key, v numeric, smaller int)
create index on edge5 (v)
insert into edge5 (v) values (null), (cast(-128 as numeric)), (cast(-127 as numeric)), (cast(-1 as numeric)), (cast(0 as numeric)), (cast(1 as numeric)), (cast(7 as numeric)), (cast(127 as numeric)), (cast(12.50 as numeric)), (cast(-1200.00 as numeric)), (cast(-0.05 as numeric)), (cast(1E30 as numeric)), (cast('NaN' as numeric)), (cast('Infinity' as numeric)), (cast('-Infinity' as numeric))
update edge5 e set smaller = (select count(*) from edge5 other where other.v < e.v)
create table edge6 (id serial primary key, v real, smaller int)
create index on edge6 (v)
insert into edge6 (v) values (null), (cast('-Infinity' as real)), (cast('-1E30' as real)), (cast('-1.5' as real)), (cast('-1E-30' as real)), (cast('0' as real)), (cast('1E-30' as real)), (cast('1.5' as real)), (cast('1E30' as real)), (cast('Infinity' as real)), (cast('NaN' as real))
update edge6 e set smaller = (select count(*) from edge6 other where other.v < e.v)
create table edge7 (id serial primary key, v double precision, smaller int)
create index on edge7 (v)
insert into edge7 (v) values (null), (cast('-Infinity' as double precision)), (cast('-1E30' as double precision)), (cast('-1.5' as double precision)), (cast('-1E-30' as double precision)), (cast('0' as double precision)), (cast('1E-30' as double precision)), (cast('1.5' as double precision)), (cast('1E30' as double precision)), (cast('Infinity' as double precision)), (cast('NaN' as double precision))
update edge7 e set smaller = (select count(*) from edge7 other where other.v < e.v)
create table edge8 (id serial primary key, v char(4), smaller int)
create index on edge8 (v)
insert into edge8 (v) values (null), (cast('' as char(4))), (cast('a' as char(4))), (cast('A' as char(4))), (cast('a  ' as char(4))), (cast('ab' as char(4))), (cast('b' as char(4))), (cast('é' as char(4)))
update edge8 e set smaller = (select count(*) from edge8 other where other.v < e.v)
create table edge9 (id serial primary key, v text, smaller int)
create index on edge9 (v)
insert into edge9 (v) values (null), (cast(' ' as text)), (cast('' as text)), (cast('a' as text)), (cast('A' as text)), (cast('a ' as text)), (cast('ab' as text)), (cast('b' as text)), (cast('z' || chr(1) as text)), (cast('é' as text)), (cast('É' as text)), (cast('ß' as text)), (cast('～' as text)), (cast('😀' as text)), (cast('a' || stringdecode('\u0000') || 'b' as text)), (cast('ı' as text)), (cast('I' as text)), (cast('i' as text))
update edge9 e set smaller = (select count(*) from edge9 other where other.v < e.v)
create table edge10 (id serial primary key, v bytea, smaller int)
create index on edge10 (v)
insert into edge10 (v) values (null), (cast('\x' as bytea)), (cast('\x61' as bytea)), (cast('\x6100' as bytea)), (cast('\x610062' as bytea)), (cast('\xc3a9' as bytea))
update edge10 e set smaller = (select count(*) from edge10 other where other.v < e.v)
create table edge11 (id serial primary key, v date, smaller int)
create index on edge11 (v)
insert into edge11 (v) values (null), (cast('-1000-01-01' as date)), (cast('0001-01-01' as date)), (cast('1582-10-04' as date)), (cast('1969-12-31' as date)), (cast('1970-01-01' as date)), (cast('2024-02-29' as date)), (cast('9999-12-31' as date))
update edge11 e set smaller = (select count(*) from edge11 other where other.v < e.v)
create table edge12 (id serial primary key, v time(9), smaller int)
create index on edge12 (v)
insert into edge12 (v) values (null), (cast('00:00:00' as time(9))), (cast('00:00:00.000000001' as time(9))), (cast('12:30:00' as time(9))), (cast('23:59:59.999999999' as time(9)))
update edge12 e set smaller = (select count(*) from edge12 other where other.v < e.v)
create table edge13 (id serial primary key, v timestamp(9), smaller int)
create index on edge13 (v)
insert into edge13 (v) values (null), (cast('-1000-01-01 00:00:00' as timestamp(9))), (cast('-1000-01-01 00:00:00.000000001' as timestamp(9))), (cast('-1000-01-01 12:30:00' as timestamp(9))), (cast('-1000-01-01 23:59:59.999999999' as timestamp(9))), (cast('0001-01-01 00:00:00' as timestamp(9))), (cast('0001-01-01 00:00:00.000000001' as timestamp(9))), (cast('0001-01-01 12:30:00' as timestamp(9))), (cast('0001-01-01 23:59:59.999999999' as timestamp(9))), (cast('1582-10-04 00:00:00' as timestamp(9))), (cast('1582-10-04 00:00:00.000000001' as timestamp(9))), (cast('1582-10-04 12:30:00' as timestamp(9))), (cast('1582-10-04 23:59:59.999999999' as timestamp(9))), (cast('1969-12-31 00:00:00' as timestamp(9))), (cast('1969-12-31 00:00:00.000000001' as timestamp(9))), (cast('1969-12-31 12:30:00' as timestamp(9))), (cast('1969-12-31 23:59:59.999999999' as timestamp(9))), (cast('1970-01-01 00:00:00' as timestamp(9))), (cast('1970-01-01 00:00:00.000000001' as timestamp(9))), (cast('1970-01-01 12:30:00' as timestamp(9))), (cast('1970-01-01 23:59:59.999999999' as timestamp(9))), (cast('2024-02-29 00:00:00' as timestamp(9))), (cast('2024-02-29 00:00:00.000000001' as timestamp(9))), (cast('2024-02-29 12:30:00' as timestamp(9))), (cast('2024-02-29 23:59:59.999999999' as timestamp(9))), (cast('9999-12-31 00:00:00' as timestamp(9))), (cast('9999-12-31 00:00:00.000000001' as timestamp(9))), (cast('9999-12-31 12:30:00' as timestamp(9))), (cast('9999-12-31 23:59:59.999999999' as timestamp(9)))
update edge13 e set smaller = (select count(*) from edge13 other where other.v < e.v)
create table edge14 (id serial primary key, v timestamp(9) with time zone, smaller int)
create index on edge14 (v)
insert into edge14 (v) values (null), (cast('-1000-01-01 00:00:00-18:00' as timestamp(9) with time zone)), (cast('-1000-01-01 00:00:00+00:00' as timestamp(9) with time zone)), (cast('-1000-01-01 00:00:00+05:30' as timestamp(9) with time zone)), (cast('-1000-01-01 23:59:59.999999999-18:00' as timestamp(9) with time zone)), (cast('-1000-01-01 23:59:59.999999999+00:00' as timestamp(9) with time zone)), (cast('-1000-01-01 23:59:59.999999999+05:30' as timestamp(9) with time zone)), (cast('0001-01-01 12:30:00-18:00' as timestamp(9) with time zone)), (cast('0001-01-01 12:30:00+00:00' as timestamp(9) with time zone)), (cast('0001-01-01 12:30:00+05:30' as timestamp(9) with time zone)), (cast('1582-10-04 00:00:00.000000001-18:00' as timestamp(9) with time zone)), (cast('1582-10-04 00:00:00.000000001+00:00' as timestamp(9) with time zone)), (cast('1582-10-04 00:00:00.000000001+05:30' as timestamp(9) with time zone)), (cast('1969-12-31 00:00:00-18:00' as timestamp(9) with time zone)), (cast('1969-12-31 00:00:00+00:00' as timestamp(9) with time zone)), (cast('1969-12-31 00:00:00+05:30' as timestamp(9) with time zone)), (cast('1969-12-31 23:59:59.999999999-18:00' as timestamp(9) with time zone)), (cast('1969-12-31 23:59:59.999999999+00:00' as timestamp(9) with time zone)), (cast('1969-12-31 23:59:59.999999999+05:30' as timestamp(9) with time zone)), (cast('1970-01-01 12:30:00-18:00' as timestamp(9) with time zone)), (cast('1970-01-01 12:30:00+00:00' as timestamp(9) with time zone)), (cast('1970-01-01 12:30:00+05:30' as timestamp(9) with time zone)), (cast('2024-02-29 00:00:00.000000001-18:00' as timestamp(9) with time zone)), (cast('2024-02-29 00:00:00.000000001+00:00' as timestamp(9) with time zone)), (cast('2024-02-29 00:00:00.000000001+05:30' as timestamp(9) with time zone)), (cast('9999-12-31 00:00:00-18:00' as timestamp(9) with time zone)), (cast('9999-12-31 00:00:00+00:00' as timestamp(9) with time zone)), (cast('9999-12-31 00:00:00+05:30' as timestamp(9) with time zone)), (cast('9999-12-31 23:59:59.999999999-18:00' as timestamp(9) with time zone)), (cast('9999-12-31 23:59:59.999999999+00:00' as timestamp(9) with time zone)), (cast('9999-12-31 23:59:59.999999999+05:30' as timestamp(9) with time zone))
update edge14 e set smaller = (select count(*) from edge14 other where other.v < e.v)
create table edge15 (id serial primary key, v uuid, smaller int)
create index on edge15 (v)
insert into edge15 (v) values (null), (cast('00000000-0000-0000-0000-000000000001' as uuid)), (cast('7fffffff-ffff-ffff-ffff-ffffffffffff' as uuid)), (cast('80000000-0000-0000-8000-000000000000' as uuid)), (cast('ffffffff-ffff-ffff-0000-000000000000' as uuid))
update edge15 e set smaller = (select count(*) from edge15 other where other.v < e.v)
