-- The created database shop. It reuses names of the default database, and has its own tablespace east.
create type X_state as enum ('cart', 'paid')
create domain X_amount as int check (value > 0)
create table X_city(id serial primary key, name text unique, state X_state default 'cart', n X_amount, loud text generated always as (upper(name)) stored)
create index X_city_length on X_city(length(name))
create function X_trim() returns trigger language plpgsql as $$ begin new.name := trim(new.name); return new; end $$
create trigger X_city_trim before insert on X_city for each row execute function X_trim()
insert into X_city(name, n) values (' Shop ', 1), ('Store', 2)
create view X_v_cities as select name, n * 2 twice from X_city
create table X_placed(id int primary key, city int references X_city) tablespace east
insert into X_placed values (1, 2)
create schema X_app
create table X_app.task(id int primary key)
insert into X_app.task values (7)
grant select on X_placed to ada
