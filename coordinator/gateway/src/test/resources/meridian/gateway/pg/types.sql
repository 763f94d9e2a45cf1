create domain "bıgınt" as bigint check (value > 5)
create domain public.year as integer constraint year_check check (((value >= 1901) and (value <= 2155)))
create domain code varchar(3) default 'abc' not null check (value ~ '^[a-z]+$') check (value <> 'no')
create domain needed as numeric(5, 2) not null
create domain recent timestamptz default now() check (value <= now() + interval '1 day')
create domain code int
create domain bad int check (value)
create domain bad int check (other > 1)
alter domain year owner to current_user
create domain address inet
prepare checked(int, public.year, code, needed, address) as select $1 as a, $2 as b, $3 as c, $4 as d, $5 as e
execute checked(1, 2000, 'ab', 1.005, '10.0.0.1/32')
execute checked(1, null, 'ab', 1, null)
execute checked(1, 1900, 'ab', 1, null)
execute checked(1, 2000, 'abcd', 1, null)
execute checked(1, 2000, null, 1, null)
deallocate checked
drop domain address
create table film(id bigint primary key, y year unique, c code not null, n int, r recent)
insert into film(id, y, n) values (1, 2000, 5), (2, null, 1999) returning id, y, c, r is null as r
insert into film(id, y) values (3, 1900)
insert into film(id, c) values (3, 'no')
insert into film(id, c) values (3, 'long')
update film set y = y + 500
insert into film(id) values (1) on conflict (id) do update set y = 1
select 1::bigint as a, '2000'::year + 500 as b, 'abcd'::code as c, 1.234::needed as d, null::year as e
select n::year from film
select null::needed
alter table film add d needed
alter table film add d year default 1
alter table film add d code
alter table film add e year
alter table film alter n type year
update film set n = 1950
alter table film alter n type year
update film set n = 1
alter table film alter n type int
update film set n = 1 returning n, d, e
alter table film alter c drop default
drop domain year
alter domain year rename to era
update film set y = 1
select column_name, data_type, domain_name, udt_name, character_maximum_length, is_nullable from information_schema.columns where table_name = 'film'
select domain_name, data_type, numeric_scale from information_schema.domains where domain_schema = 'public'
select constraint_name, domain_name from information_schema.domain_constraints where domain_schema = 'public'
create type mood as enum ('ok')
drop domain mood
alter type era add value 'x'
drop domain if exists needed, missing
create table host(ip inet primary key, net cidr default '10/8', seen inet[], note text)
insert into host(ip) values ('10.0.0.9/32'), ('10.0.0.10'), ('10.0.0.1/8'), ('9.1.1.1'), ('2001:DB8:0:0:1:0:0:1'), ('::ffff:1.2.3.4'), ('::1.2.3.4'), ('::'), ('1:0:2:0:0:0:3:0/64'), ('0::1') returning *
insert into host(ip) values ('10.0.0.9')
insert into host(ip) values ('10.0.0.256')
insert into host(ip) values ('1:2')
insert into host(ip) values ('10.1')
insert into host(ip, net) values ('1.1.1.1', '10.0.0.1/8')
select ip, ip::text as t, concat(ip) as c, host(ip), masklen(ip), family(ip), network(ip), ip::cidr as n, rank() over (order by ip), to_jsonb(ip) from host
select ip, ip << net as a, ip <<= net as b, net >> ip as c, ip && '10.0.0.8/30' as d, ip > '10.0.0.9' as e, ip = ip::cidr as f, greatest(ip, '10.0.0.9') as g, ip between '9.0.0.0' and '10.0.0.9' as h from host
select min(ip), max(ip), array_agg(distinct ip) from host
select jsonb_agg(distinct ip) as a, jsonb_agg(distinct masklen(ip)) as b, jsonb_agg(distinct ip) filter (where false) as c, jsonb_agg(distinct 1) as d, jsonb_agg(distinct array[net]) as e from host
select jsonb_agg(distinct n) as a, jsonb_agg(distinct t) as b, jsonb_agg(distinct v) filter (where n is not null) as c, jsonb_agg(distinct array[n]) filter (where n is not null) as d from (values (10, 'a b'), (9, 'a'), (null, null), (-1, 'a'), (9, 'a'), (null, null), (100, '')) v(n, t)
select jsonb_agg(distinct array[n]) from (values (1), (null)) v(n)
select jsonb_agg(distinct j::jsonb) from (values ('10'), ('9'), ('"a"'), ('null'), (null), ('true'), ('{"a":1,"b":2}'), ('{"b":2,"a":1}'), ('[1]')) v(j)
select * from (select family(ip), jsonb_agg(distinct jsonb_build_object('n', masklen(ip))) from host group by 1) x
select ip from host where ip in ('0:0::1', '10.0.0.9/32') or ip = any('{9.1.1.1/32}')
select ip from host where ip <<= any(array['10/8'::cidr]) or ip = any(array['::1'::cidr])
select ip from host union select net from host order by 1 limit 3
update host set seen = '{0::1,1.1.1.1/32}', note = ip, net = ip returning *
select ip + 1 from host where family(ip) = 4
create view hosts as select ip from host where ip > '9.1.1.1'
select ip from hosts order by ip limit 2
alter table host alter note type inet using note::inet
alter table host alter note set default '127.0.0.1'::inet
select note from host
select column_name, data_type, column_default from information_schema.columns where table_name in ('host', 'hosts')
alter table host alter note type text
select note from host
select jsonb_build_object(ip, 1) from host
create table route(net cidr references host)
create table visit(ip inet references host, name text)
alter table visit add foreign key (name) references host
insert into visit values ('0::1', 'a')
create domain token uuid default gen_random_uuid()
create domain five int default 5
create domain required text not null
create table ticket(id token, n five)
insert into ticket(n) values (1), (2)
alter table ticket add other token
select count(distinct id) as a, count(distinct other) as b from ticket
alter table ticket alter other set default gen_random_uuid()
alter domain token rename to secret
alter table ticket add r required null
alter table ticket add r required not null
alter table ticket add r required, add s int not null default 1
select r from ticket
alter table ticket add i era generated by default as identity
alter table ticket alter n type int
alter table ticket alter n set default null
alter table ticket alter n type int
insert into ticket default values returning n
create domain tenth real check (value between 0 and 0.1)
select 0.1::tenth
select x between symmetric 0.1 and 0 as a, abs(x) not between 0 and 0.1 as b from (values (0.1::real), (0.05::real), (null)) v(x)
select length('10.0.0.1'::inet)
select '10.0.0.1'::inet like '10.%'
select length('10.0.0.1'::inet::text), '10.0.0.1'::inet::text like '%/32'
