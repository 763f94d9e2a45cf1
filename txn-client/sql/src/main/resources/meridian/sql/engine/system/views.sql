-- The queries of the system views. Columns are matched by name with those in relations.txt; the others are NULL.

pg_user
  select rolname usename, oid usesysid, rolcreatedb usecreatedb, rolsuper usesuper, rolreplication userepl,
    rolbypassrls usebypassrls, rolpassword passwd
  from pg_roles where rolcanlogin

pg_tables
  select nspname schemaname, relname tablename, pg_get_userbyid(relowner) tableowner, spcname as tablespace,
    relhasindex hasindexes, relhasrules hasrules, relhastriggers hastriggers, relrowsecurity rowsecurity
  from pg_class join pg_namespace n on n.oid = relnamespace left join pg_tablespace t on t.oid = reltablespace where relkind in ('r', 'p')

pg_views
  select nspname schemaname, relname viewname, pg_get_userbyid(relowner) viewowner, pg_get_viewdef(c.oid) definition
  from pg_class c join pg_namespace n on n.oid = relnamespace where relkind = 'v'

pg_matviews
  select nspname schemaname, relname matviewname, pg_get_userbyid(relowner) matviewowner, relhasindex hasindexes,
    relispopulated ispopulated, pg_get_viewdef(c.oid) definition
  from pg_class c join pg_namespace n on n.oid = relnamespace where relkind = 'm'

pg_indexes
  select schemaname, s.relname tablename, indexrelname indexname, spcname as tablespace, pg_get_indexdef(indexrelid) indexdef
  from pg_stat_all_indexes s join pg_class i on i.oid = indexrelid left join pg_tablespace t on t.oid = reltablespace

pg_sequences
  select nspname schemaname, relname sequencename, pg_get_userbyid(relowner) sequenceowner, seqtypid data_type,
    seqstart start_value, seqmin min_value, seqmax max_value, seqincrement increment_by, seqcycle as cycle, seqcache cache_size,
    pg_sequence_last_value(seqrelid) last_value
  from pg_sequence join pg_class c on c.oid = seqrelid join pg_namespace n on n.oid = relnamespace

-- Clients read the statistics views for their names. The counters are unknown.
pg_stat_all_tables
  select c.oid relid, nspname schemaname, relname from pg_class c join pg_namespace n on n.oid = relnamespace
  where relkind in ('r', 'p', 'm')
pg_stat_user_tables select * from pg_stat_all_tables where schemaname <> 'pg_catalog'
pg_statio_all_tables select relid, schemaname, relname from pg_stat_all_tables
pg_statio_user_tables select relid, schemaname, relname from pg_stat_user_tables
pg_stat_all_indexes
  select relid, indexrelid, schemaname, t.relname, i.relname indexrelname
  from pg_index join pg_stat_all_tables t on relid = indrelid join pg_class i on i.oid = indexrelid
pg_stat_user_indexes select * from pg_stat_all_indexes

information_schema.information_schema_catalog_name select current_database() catalog_name

information_schema.schemata
  select current_database() catalog_name, nspname schema_name, pg_get_userbyid(nspowner) schema_owner from pg_namespace

information_schema.tables
  select current_database() table_catalog, nspname table_schema, relname table_name,
    case when relpersistence = 't' then 'LOCAL TEMPORARY' when relkind in ('r', 'p') then 'BASE TABLE' else 'VIEW' end table_type,
    case when relkind <> 'v' or pg_relation_is_updatable(pg_class.oid, false) & 8 = 8 then 'YES' else 'NO' end is_insertable_into,
    'NO' is_typed
  from pg_class join pg_namespace n on n.oid = relnamespace where relkind in ('r', 'p', 'v')

information_schema.views
  select current_database() table_catalog, nspname table_schema, relname table_name, pg_get_viewdef(c.oid) view_definition,
    'NONE' check_option, case pg_relation_is_updatable(c.oid, false) & 20 when 20 then 'YES' else 'NO' end is_updatable,
    case pg_relation_is_updatable(c.oid, false) & 8 when 8 then 'YES' else 'NO' end is_insertable_into,
    'NO' is_trigger_updatable, 'NO' is_trigger_deletable, 'NO' is_trigger_insertable_into
  from pg_class c join pg_namespace n on n.oid = relnamespace where relkind = 'v'

information_schema.columns
  select current_database() table_catalog, n.nspname table_schema, relname table_name, attname column_name,
    attnum ordinal_position, attnum dtd_identifier, case when attgenerated = '' then adbin end column_default,
    case when attnotnull or d.typnotnull then 'NO' else 'YES' end is_nullable,
    case when t.typcategory = 'A' then 'ARRAY' when tn.oid <> 11 then 'USER-DEFINED' else format_type(t.oid, null) end data_type,
    _pg_char_max_length(t.oid, coalesce(d.typtypmod, atttypmod)) character_maximum_length,
    _pg_char_octet_length(t.oid, coalesce(d.typtypmod, atttypmod)) character_octet_length,
    _pg_numeric_precision(t.oid, coalesce(d.typtypmod, atttypmod)) numeric_precision, _pg_numeric_scale(t.oid, coalesce(d.typtypmod, atttypmod)) numeric_scale,
    _pg_numeric_precision_radix(t.oid, coalesce(d.typtypmod, atttypmod)) numeric_precision_radix,
    _pg_datetime_precision(t.oid, coalesce(d.typtypmod, atttypmod)) datetime_precision,
    case when attcollation not in (0, 100) then current_database() end collation_catalog,
    case when attcollation not in (0, 100) then 'pg_catalog' end collation_schema,
    case attcollation when 950 then 'C' when 951 then 'POSIX' when 962 then 'ucs_basic' end collation_name,
    case when d.oid is not null then current_database() end domain_catalog, dn.nspname domain_schema, d.typname domain_name,
    current_database() udt_catalog, tn.nspname udt_schema, t.typname udt_name, 'NO' is_self_referencing,
    case attidentity when '' then 'NO' else 'YES' end is_identity,
    case attidentity when 'a' then 'ALWAYS' when 'd' then 'BY DEFAULT' end identity_generation,
    seqstart identity_start, seqincrement identity_increment, seqmax identity_maximum, seqmin identity_minimum,
    'NO' identity_cycle, case attgenerated when '' then 'NEVER' else 'ALWAYS' end is_generated,
    case when attgenerated <> '' then adbin end generation_expression,
    case when relkind <> 'v' or pg_column_is_updatable(c.oid, attnum, false) then 'YES' else 'NO' end is_updatable
  from pg_class c join pg_namespace n on n.oid = relnamespace join pg_attribute on attrelid = c.oid and not attisdropped
    left join pg_type d on d.oid = atttypid and d.typtype = 'd' left join pg_namespace dn on dn.oid = d.typnamespace
    left join pg_type t on t.oid = coalesce(d.typbasetype, atttypid) left join pg_namespace tn on tn.oid = t.typnamespace
    left join pg_attrdef on adrelid = attrelid and adnum = attnum
    left join pg_depend on refobjid = attrelid and refobjsubid = attnum and deptype = 'i'
      and classid = 1259
    left join pg_sequence on seqrelid = objid
  where relkind in ('r', 'p', 'v')

information_schema.domains
  select current_database() domain_catalog, n.nspname domain_schema, d.typname domain_name,
    case tn.oid when 11 then format_type(t.oid, null) else 'USER-DEFINED' end data_type,
    case when d.typcollation not in (0, 100) then current_database() end collation_catalog,
    case when d.typcollation not in (0, 100) then 'pg_catalog' end collation_schema,
    case d.typcollation when 950 then 'C' when 951 then 'POSIX' when 962 then 'ucs_basic' end collation_name,
    _pg_char_max_length(t.oid, d.typtypmod) character_maximum_length,
    _pg_char_octet_length(t.oid, d.typtypmod) character_octet_length,
    _pg_numeric_precision(t.oid, d.typtypmod) numeric_precision, _pg_numeric_scale(t.oid, d.typtypmod) numeric_scale,
    _pg_numeric_precision_radix(t.oid, d.typtypmod) numeric_precision_radix,
    _pg_datetime_precision(t.oid, d.typtypmod) datetime_precision, d.typdefault domain_default,
    current_database() udt_catalog, tn.nspname udt_schema, t.typname udt_name, 1 dtd_identifier
  from pg_type d join pg_namespace n on n.oid = d.typnamespace join pg_type t on t.oid = d.typbasetype
    join pg_namespace tn on tn.oid = t.typnamespace

information_schema.user_defined_types
  select current_database() user_defined_type_catalog, nspname user_defined_type_schema, relname user_defined_type_name,
    'STRUCTURED' user_defined_type_category, 'YES' is_instantiable
  from pg_class join pg_namespace n on n.oid = relnamespace where relkind = 'c'

information_schema.attributes
  select current_database() udt_catalog, n.nspname udt_schema, relname udt_name, attname attribute_name,
    attnum ordinal_position, attnum dtd_identifier, case when t.typnotnull then 'NO' else 'YES' end is_nullable,
    case when t.typcategory = 'A' and t.typtype <> 'd' then 'ARRAY' when tn.oid <> 11 then 'USER-DEFINED'
      else format_type(t.oid, null) end data_type,
    _pg_char_max_length(base, modifier) character_maximum_length, _pg_char_octet_length(base, modifier) character_octet_length,
    _pg_numeric_precision(base, modifier) numeric_precision, _pg_numeric_scale(base, modifier) numeric_scale,
    _pg_numeric_precision_radix(base, modifier) numeric_precision_radix, _pg_datetime_precision(base, modifier) datetime_precision,
    current_database() attribute_udt_catalog, tn.nspname attribute_udt_schema, t.typname attribute_udt_name,
    'NO' is_derived_reference_attribute
  from pg_class c join pg_namespace n on n.oid = relnamespace join pg_attribute on attrelid = c.oid
    join pg_type t on t.oid = atttypid join pg_namespace tn on tn.oid = t.typnamespace
    cross join lateral (
      select case t.typtype when 'd' then t.typbasetype else t.oid end base,
        case t.typtype when 'd' then t.typtypmod else atttypmod end modifier) b
  where relkind = 'c'

information_schema.domain_constraints
  select current_database() constraint_catalog, nspname constraint_schema, conname constraint_name,
    current_database() domain_catalog, nspname domain_schema, typname domain_name, 'NO' is_deferrable, 'NO' initially_deferred
  from pg_constraint join pg_namespace n on n.oid = connamespace join pg_type t on t.oid = contypid

information_schema.element_types
  select udt_catalog object_catalog, object_schema, object_name, object_type, dtd_identifier collection_type_identifier,
    'a' || dtd_identifier::text dtd_identifier, udt_catalog, udt_schema, e.typname udt_name,
    case e.typtype when 'e' then 'USER-DEFINED' when 'c' then 'USER-DEFINED' else format_type(e.oid, null) end data_type
  from (
      select table_schema object_schema, table_name object_name, 'TABLE' object_type, dtd_identifier, data_type, udt_catalog,
        udt_schema, udt_name
      from information_schema.columns
      union all
      select specific_schema, specific_name, 'ROUTINE', dtd_identifier, data_type, udt_catalog, udt_schema, udt_name
      from information_schema.parameters) o
    join pg_namespace n on nspname = udt_schema
    join pg_type a on a.typname = udt_name and a.typnamespace = n.oid join pg_type e on e.oid = a.typelem
  where data_type = 'ARRAY'

information_schema.sequences
  select current_database() sequence_catalog, nspname sequence_schema, relname sequence_name,
    format_type(seqtypid, null) data_type, _pg_numeric_precision(seqtypid, -1) numeric_precision, 2 numeric_precision_radix,
    0 numeric_scale, seqstart start_value, seqmin minimum_value, seqmax maximum_value, seqincrement increment, 'NO' cycle_option
  from pg_sequence join pg_class c on c.oid = seqrelid join pg_namespace n on n.oid = relnamespace
  where seqrelid not in (select objid from pg_depend where deptype = 'i')

information_schema.table_constraints
  select current_database() constraint_catalog, schemaname constraint_schema, conname constraint_name,
    current_database() table_catalog, schemaname table_schema, relname table_name,
    case contype when 'p' then 'PRIMARY KEY' when 'u' then 'UNIQUE' when 'f' then 'FOREIGN KEY' else 'CHECK' end constraint_type,
    case when condeferrable then 'YES' else 'NO' end is_deferrable,
    case when condeferred then 'YES' else 'NO' end initially_deferred, 'YES' enforced,
    case when contype <> 'u' then null when indnullsnotdistinct then 'NO' else 'YES' end nulls_distinct
  from pg_constraint join pg_stat_all_tables on relid = conrelid left join pg_index on indexrelid = conindid
  union all
  select current_database(), nspname, concat_ws('_', n.oid, c.oid, attnum, 'not_null'), current_database(), nspname, relname,
    'CHECK', 'NO', 'NO', 'YES', null
  from pg_class c join pg_namespace n on n.oid = relnamespace join pg_attribute on attrelid = c.oid
  where attnotnull and relkind in ('r', 'p')

information_schema.check_constraints
  select current_database() constraint_catalog, nspname constraint_schema, conname constraint_name,
    substring(pg_get_constraintdef(c.oid) from 7) check_clause
  from pg_constraint c join pg_namespace n on n.oid = connamespace where contype = 'c'
  union all
  select current_database(), nspname, concat_ws('_', n.oid, c.oid, attnum, 'not_null'), attname || ' IS NOT NULL'
  from pg_class c join pg_namespace n on n.oid = relnamespace join pg_attribute on attrelid = c.oid
  where attnotnull and relkind in ('r', 'p')

information_schema.key_column_usage
  select current_database() constraint_catalog, schemaname constraint_schema, conname constraint_name,
    current_database() table_catalog, schemaname table_schema, relname table_name, attname column_name,
    array_position(conkey, attnum) ordinal_position,
    (select n from unnest(indkey) with ordinality k(number, n) where number = confkey[array_position(conkey, attnum)])
      position_in_unique_constraint
  from pg_constraint join pg_stat_all_tables on relid = conrelid left join pg_index on indexrelid = conindid
    join pg_attribute on attrelid = conrelid and attnum = any(conkey)
  where contype <> 'c'

information_schema.constraint_column_usage
  select current_database() table_catalog, schemaname table_schema, relname table_name, attname column_name,
    current_database() constraint_catalog, nspname constraint_schema, conname constraint_name
  from pg_constraint join pg_namespace n on n.oid = connamespace
    join pg_stat_all_tables on relid = case contype when 'f' then confrelid else conrelid end
    join pg_attribute on attrelid = relid and attnum = any(coalesce(confkey, conkey))

information_schema.constraint_table_usage
  select current_database() table_catalog, schemaname table_schema, relname table_name,
    current_database() constraint_catalog, nspname constraint_schema, conname constraint_name
  from pg_constraint join pg_namespace n on n.oid = connamespace join pg_stat_all_indexes on indexrelid = conindid

information_schema.referential_constraints
  with actions(code, name) as
    (values ('a', 'NO ACTION'), ('c', 'CASCADE'), ('d', 'SET DEFAULT'), ('n', 'SET NULL'), ('r', 'RESTRICT'))
  select current_database() constraint_catalog, nspname constraint_schema, conname constraint_name,
    current_database() unique_constraint_catalog, schemaname unique_constraint_schema, indexrelname unique_constraint_name,
    case confmatchtype when 'f' then 'FULL' else 'NONE' end match_option, u.name update_rule, d.name delete_rule
  from pg_constraint join pg_namespace n on n.oid = connamespace left join pg_stat_all_indexes on indexrelid = conindid
    join actions u on u.code = confupdtype join actions d on d.code = confdeltype

information_schema.view_table_usage
  select current_database() view_catalog, vn.nspname view_schema, v.relname view_name,
    current_database() table_catalog, tn.nspname table_schema, t.relname table_name
  from pg_rewrite r join pg_class v on v.oid = ev_class join pg_namespace vn on vn.oid = v.relnamespace
    join pg_depend on classid = 2618 and objid = r.oid and deptype = 'n'
    join pg_class t on t.oid = refobjid and t.relkind in ('r', 'p', 'v') join pg_namespace tn on tn.oid = t.relnamespace
  where v.relkind = 'v'


information_schema.routines
  select current_database() specific_catalog, nspname specific_schema, proname || '_' || p.oid specific_name,
    current_database() routine_catalog, nspname routine_schema, proname routine_name, case prokind when 'p' then 'PROCEDURE' else 'FUNCTION' end routine_type,
    case when prokind = 'p' then null when t.typcategory = 'A' then 'ARRAY' when t.typnamespace <> 11 then 'USER-DEFINED' else format_type(t.oid, null) end data_type,
    case when prokind <> 'p' then t.typname end type_udt_name, case lanname when 'sql' then 'SQL' else 'EXTERNAL' end routine_body, prosrc routine_definition,
    upper(lanname) external_language, case provolatile when 'i' then 'YES' else 'NO' end is_deterministic,
    case when prosecdef then 'DEFINER' else 'INVOKER' end security_type
  from pg_proc p join pg_namespace n on n.oid = pronamespace join pg_language l on l.oid = prolang
    join pg_type t on t.oid = prorettype
  where lanname <> 'internal'

information_schema.triggers
  select current_database() trigger_catalog, nspname trigger_schema, tgname trigger_name, e.event event_manipulation,
    current_database() event_object_catalog, nspname event_object_schema, relname event_object_table,
    rank() over (partition by tgrelid, e.mask, tgtype & 3 order by tgname) action_order, tgqual::text action_condition,
    substring(pg_get_triggerdef(t.oid) from 'EXECUTE FUNCTION .*') action_statement,
    case tgtype & 1 when 1 then 'ROW' else 'STATEMENT' end action_orientation,
    case tgtype & 2 when 2 then 'BEFORE' else 'AFTER' end action_timing
  from pg_trigger t join pg_class c on c.oid = tgrelid join pg_namespace n on n.oid = relnamespace,
    (values (4, 'INSERT'), (8, 'DELETE'), (16, 'UPDATE')) e (mask, event)
  where tgtype & e.mask <> 0

information_schema.character_sets select 'UTF8' character_set_name, 'UCS' character_repertoire, 'UTF8' form_of_use

information_schema.collations
  select current_database() collation_catalog, 'pg_catalog' collation_schema, collname collation_name, 'NO PAD' pad_attribute
  from pg_collation

information_schema.parameters
  select current_database() specific_catalog, n.nspname specific_schema, proname || '_' || p.oid specific_name,
    a.position ordinal_position,
    case proargmodes[a.position] when 'b' then 'INOUT' when 'o' then 'OUT' when 't' then 'OUT' else 'IN' end parameter_mode,
    'NO' is_result, 'NO' as_locator, nullif(proargnames[a.position], '') parameter_name,
    case t.typcategory when 'A' then 'ARRAY' else case tn.oid when 11 then format_type(t.oid, null) else 'USER-DEFINED' end end
      data_type,
    current_database() udt_catalog, tn.nspname udt_schema, t.typname udt_name, a.position dtd_identifier,
    pg_get_function_arg_default(p.oid, a.position::int) parameter_default
  from pg_proc p join pg_namespace n on n.oid = pronamespace
    cross join unnest(coalesce(proallargtypes, proargtypes::oid[])) with ordinality a (type, position)
    join pg_type t on t.oid = a.type join pg_namespace tn on tn.oid = t.typnamespace
  where prolang <> 12

information_schema.table_privileges
  select 'meridian' grantor, current_user grantee, current_database() table_catalog, schemaname table_schema,
    relname table_name, privilege_type, 'NO' is_grantable, case privilege_type when 'SELECT' then 'YES' else 'NO' end with_hierarchy
  from pg_stat_user_tables, unnest('{SELECT,INSERT,UPDATE,DELETE,TRUNCATE,REFERENCES,TRIGGER}'::text[]) privilege_type
  where has_table_privilege(relid, privilege_type)
information_schema.role_table_grants select * from information_schema.table_privileges
