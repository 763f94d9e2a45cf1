-- Shows the rows and the behavior of library.sql, which a restored dump must have too.
\set VERBOSITY sqlstate
table author order by id;
table book order by id;
table archive.book order by id;
table totals order by id;
table best order by place;
table computed order by label;
table combined order by i;
table archive.lent;
insert into author(name) values ('Eve') returning id > 2, zone > 110, "Pen Name", code, born, seen, rating, notes, portrait;
insert into book(price) values (10) returning id > 15, id % 5, "order", format, gross, details;
insert into loan default values returning id is not null, due - made, made = noted, open;
insert into archive.book default values returning id > 2, state, history, tags;
select nextval('countdown');
select obj_description('book'::regclass), col_description('book'::regclass, 6), pg_get_serial_sequence('author', 'id');
select indexname from pg_indexes where schemaname <> 'pg_catalog' order by 1;
insert into author(name) values ('Ada');
insert into author(name) values ('');
insert into author(name, code) values ('Bob', '1');
insert into book(id) values (1);
insert into book(price) values (1);
insert into book(author) values (999);
insert into book(title, format) values ('x', 'stone');
insert into archive.book(original, shelf) values (10, 'a');
insert into archive.book(state) values ('gone');
