-- The tables of pg_catalog, in H2's dialect. The comment of a table is its OID in PostgreSQL.
-- A table or column whose true value is unknown, such as pg_roles or relacl, is left out, so that a query of it fails.
-- An invisible column holds the result of a function such as pg_get_constraintdef.
create domain oid as bigint default 0;
create domain name as varchar;
create domain "char" as varchar default '';
create domain int2vector as smallint array;
create domain oidvector as bigint array;
create domain flag as boolean default false;

create table pg_namespace comment '2615' (oid oid primary key, nspname name, nspowner oid default 10);
insert into pg_namespace(oid, nspname) values (11, 'pg_catalog'), (2200, 'public'), (13000, 'information_schema');

create table pg_database comment '1262' (
  oid oid default 5, datname name, datdba oid default 10, encoding int default 6, datlocprovider "char" default 'c',
  datistemplate flag, datallowconn flag default true, datconnlimit int default -1, dattablespace oid default 1663,
  datcollate text default 'C', datctype text default 'C', daticulocale text, datacl text array);

create table pg_tablespace comment '1213' (oid oid primary key, spcname name);
insert into pg_tablespace values (1663, 'pg_default');

create table pg_am comment '2601' (oid oid primary key, amname name, amtype "char");
insert into pg_am values (2, 'heap', 't'), (403, 'btree', 'i');

create table pg_opclass comment '2616' (oid oid primary key, opcmethod oid, opcname name, opcdefault flag);
insert into pg_opclass values (10000, 403, 'default_ops', true);

create table pg_collation comment '3456' (oid oid primary key, collname name, collnamespace oid);
insert into pg_collation values (100, 'default', 11), (950, 'C', 11), (951, 'POSIX', 11);

create table pg_type comment '1247' (
  oid oid primary key, typname name, typnamespace oid default 11, typowner oid default 10, typlen smallint,
  typtype "char" default 'b', typcategory "char", typisdefined flag default true, typdelim "char" default ',',
  typrelid oid, typelem oid, typarray oid, typinput text, typstorage "char", typnotnull flag, typbasetype oid,
  typtypmod int default -1, typndims int default 0, typcollation oid, typdefault text);

create table pg_class comment '1259' (
  oid oid primary key, relname name, relnamespace oid default 2200, reltype oid, reloftype oid, relowner oid default 10,
  relam oid, reltablespace oid, relpages int default 0, reltuples real default -1, reltoastrelid oid, relhasindex flag,
  relisshared flag, relpersistence "char" default 'p', relkind "char", relnatts smallint, relchecks smallint default 0,
  relhasrules flag, relhastriggers flag, relhassubclass flag, relrowsecurity flag, relforcerowsecurity flag,
  relispopulated flag default true, relreplident "char" default 'd', relispartition flag, reloptions text array,
  relpartbound text, reldefinition text invisible);
create index on pg_class(relname);

create table pg_attribute comment '1249' (
  attrelid oid, attname name, atttypid oid, attstattarget int default -1, attlen smallint, attnum smallint,
  attndims int default 0, atttypmod int, attstorage "char", attcompression "char", attnotnull flag, atthasdef flag,
  attidentity "char", attgenerated "char", attisdropped flag, attislocal flag default true, attinhcount int default 0,
  attcollation oid, attoptions text array, attfdwoptions text array, primary key (attrelid, attnum));

create table pg_attrdef comment '2604' (adrelid oid, adnum smallint, adbin text, primary key (adrelid, adnum));

create table pg_index comment '2610' (
  indexrelid oid primary key, indrelid oid, indnatts smallint, indnkeyatts smallint, indisunique flag,
  indnullsnotdistinct flag, indisprimary flag, indisexclusion flag, indimmediate flag default true, indisclustered flag,
  indisvalid flag, indisready flag default true, indislive flag default true, indisreplident flag,
  indkey int2vector, indclass oidvector, indoption int2vector, indexprs text, indpred text);
create index on pg_index(indrelid);

create table pg_constraint comment '2606' (
  oid oid primary key, conname name, connamespace oid default 2200, contype "char", condeferrable flag, condeferred flag,
  convalidated flag, conrelid oid, contypid oid, conindid oid, conparentid oid, confrelid oid,
  confupdtype "char" default ' ', confdeltype "char" default ' ', confmatchtype "char" default ' ',
  conislocal flag default true, coninhcount int default 0, conkey smallint array, confkey smallint array, conbin text,
  condefinition text invisible);
create index on pg_constraint(conrelid);

create table pg_sequence comment '2224' (
  seqrelid oid primary key, seqtypid oid, seqstart bigint, seqincrement bigint, seqmax bigint, seqmin bigint,
  seqcache bigint default 1, seqcycle flag);

create table pg_description comment '2609' (
  objoid oid, classoid oid default 1259, objsubid int, description text, primary key (objoid, objsubid));

create table pg_depend comment '2608' (
  classid oid default 1259, objid oid, objsubid int default 0, refclassid oid default 1259, refobjid oid,
  refobjsubid int, deptype "char");
create index on pg_depend(refobjid);

-- Objects that Meridian does not have.
create table pg_enum comment '3501' (oid oid, enumtypid oid, enumsortorder real, enumlabel name);
create table pg_range comment '3541' (rngtypid oid, rngsubtype oid, rngmultitypid oid, rngcollation oid);
create table pg_inherits comment '2611' (inhrelid oid, inhparent oid, inhseqno int, inhdetachpending flag);
create table pg_partitioned_table comment '3350' (partrelid oid, partstrat "char", partnatts smallint);
create table pg_extension comment '3079' (oid oid, extname name, extowner oid, extnamespace oid, extversion text);
create table pg_proc comment '1255' (oid oid, proname name, pronamespace oid, prokind "char", prorettype oid);
create table pg_trigger comment '2620' (oid oid, tgrelid oid, tgname name, tgenabled "char", tgisinternal flag);
create table pg_policy comment '3256' (oid oid, polname name, polrelid oid);
create table pg_publication comment '6104' (oid oid, pubname name);
create table pg_statistic_ext comment '3381' (oid oid, stxrelid oid, stxname name);
create table pg_matviews comment '12003' (schemaname name, matviewname name, definition text);

create view pg_tables comment '12000' as
select nspname schemaname, relname tablename, pg_get_userbyid(relowner) tableowner, cast(null as text) tablespace,
  relhasindex hasindexes, relhasrules hasrules, relhastriggers hastriggers, relrowsecurity rowsecurity
from pg_class join pg_namespace n on n.oid = relnamespace where relkind = 'r';

create view pg_views comment '12001' as
select nspname schemaname, relname viewname, pg_get_userbyid(relowner) viewowner, reldefinition definition
from pg_class join pg_namespace n on n.oid = relnamespace where relkind = 'v';

create view pg_indexes comment '12002' as
select 'public' schemaname, t.relname tablename, i.relname indexname, cast(null as text) tablespace, i.reldefinition indexdef
from pg_index join pg_class t on t.oid = indrelid join pg_class i on i.oid = indexrelid;

create alias meridian_sessions for 'meridian.gateway.pg.catalog.ActivityFunctions.sessions';
create alias meridian_statements for 'meridian.gateway.pg.catalog.ActivityFunctions.statements';
create alias pg_cancel_backend for 'meridian.gateway.pg.catalog.ActivityFunctions.cancel';
create alias pg_terminate_backend for 'meridian.gateway.pg.catalog.ActivityFunctions.terminate';
create view pg_stat_activity comment '12004' as
select datname, cast(pid as int) pid, usename, application application_name, client client_addr,
  cast(started as timestamp with time zone) backend_start, cast(nullif(xact, '') as timestamp with time zone) xact_start,
  cast(nullif(queried, '') as timestamp with time zone) query_start, cast(changed as timestamp with time zone) state_change,
  cast(null as text) wait_event_type, cast(null as text) wait_event, state, nullif(cast(id as bigint), 0) query_id, query,
  'client backend' backend_type, gateway
from meridian_sessions();
create view pg_stat_statements comment '12005' as
select usename, cast(id as bigint) queryid, query, cast(n as bigint) calls, cast(total as double) total_exec_time,
  cast(longest as double) max_exec_time, cast(total as double) / cast(n as double) mean_exec_time,
  cast(returned as bigint) "rows", cast(failed as bigint) errors
from meridian_statements();

create user reader password '';
grant select on schema public to reader;
