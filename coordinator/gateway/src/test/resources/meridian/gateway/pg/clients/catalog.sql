\i library.sql
\dn
\dT archive.*
\dp book
\dd
\do
\dO
\df+ missing
\dD
\dm
\d author_id_seq
\d archive.tickets
\d countdown
select table_schema, table_name, column_name, data_type, udt_schema, udt_name, column_default, character_maximum_length, character_octet_length,
  numeric_precision, datetime_precision, is_identity, identity_start, identity_maximum, generation_expression
  from information_schema.columns where table_name in ('author', 'book', 'loan') and column_name <> 'due' order by 1, 2, ordinal_position;
select attname, format_type(atttypid, atttypmod), attlen, attalign, attbyval, attndims from pg_attribute
  where attrelid in ('author'::regclass, 'archive.book'::regclass) and attnum > 0 order by attrelid, attnum;
select indkey, indclass[1], pg_get_expr(indexprs, indrelid), indpred is null, pg_get_indexdef(indexrelid, 2, true) from pg_index where indexrelid = 'archive.one_per_shelf'::regclass;
select amname, pg_index_column_has_property('book_sold', 2, 'desc'), pg_client_encoding() from (values (403)) v(n), pg_am where oid = n;
select enumlabel, enumsortorder, enumtypid::regtype from pg_enum order by 2;
select extname, extversion, extnamespace::regnamespace from pg_extension where extname <> 'plpgsql' order by 1;
select schemaname, sequencename, data_type, start_value, max_value, last_value is null from pg_sequences order by 1, 2;
select * from countdown;
select * from information_schema.sequences order by sequence_name;
select * from information_schema.view_table_usage where view_schema in ('public', 'archive') order by view_name, table_name;
select * from information_schema.table_constraints where table_name = 'book' and constraint_name !~ 'not_null' order by 2, 3;
select * from information_schema.constraint_table_usage where table_name = 'book' order by 5, 6;
select data_type, udt_name from information_schema.element_types where object_name = 'book' order by 2;
select privilege_type from information_schema.role_table_grants where table_name = 'loan' order by 1;
select typname, typinput, typsend, proname from pg_type join pg_proc p on p.oid = typreceive where typname in ('int4', '_uuid', 'state', 'loan') order by 1;
select catcode, count(*) from pg_get_keywords() group by 1 order by 1;
select * from pg_options_to_table('{a=1=2,b}');
select * from pg_timezone_names where name = 'Asia/Tokyo';
select pg_size_pretty(10239::bigint), pg_size_pretty(123456789::bigint), has_schema_privilege('archive', 'usage, create'), has_table_privilege('best', 'select');
select oid from pg_class where relname = 'pg_type' union all select 'pg_class'::regclass order by 1;
select relname from pg_class where oid in (1259, 1247::int2) and relname >= 'pg' order by relname desc;
set search_path = archive, public;
select 'public.book'::regclass, 'archive.book'::regclass, 'author'::regclass, 'archive.state[]'::regtype, pg_table_is_visible('public.book'::regclass);
reset search_path;

-- session commands
set role meridian;
show role;
reset role;
set session authorization default;
select set_config(name, '5s', false) from pg_settings where name in ('lock_timeout', 'missing');
with s as (select set_config('app.tenant', 'a', true)) select current_setting('app.tenant'), current_setting('lock_timeout') from s;
set app.n = 1;
with s as (select set_config('app.n', (current_setting('app.n')::int + 1)::text, false) v) select v, current_setting('app.n') from s;
select 1, set_config('app.leader', 'yes', false) where pg_try_advisory_lock(1);
select pg_advisory_unlock(1), current_setting('app.leader');
lock author in access share mode;
begin isolation level repeatable read read only;
lock table only public.author, archive.book in access share mode nowait;
commit;

-- the details of errors
insert into author(name) values (E'tab\there\\ \n€😀');
insert into book(author, title) values (null, 'a "b", (c''s)'), (null, 'a "b", (c''s)');
insert into book(author) values (-9);
delete from book where id = 10;
