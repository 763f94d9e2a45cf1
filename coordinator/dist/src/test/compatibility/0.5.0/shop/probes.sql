select * from X_app.task
select count(*) n from X_sale
select id from X_city where length(name) = 4
insert into X_city(name, n) values (' Stall ', 3) returning id > 2 a, name, state, loud
insert into X_city(name) values (' Shop')
insert into X_city(n) values (0)
delete from X_city where id = 2
