-- One statement a line. Rows are compared in sorted order.
SET TIME ZONE -7
SHOW TIME ZONE
SET TIME ZONE 5.75
SHOW timezone
SET TIME ZONE INTERVAL '-08:30' HOUR TO MINUTE
SHOW timezone
SET timezone = 0
SHOW timezone
SET TIME ZONE 'utc+3'
SHOW timezone
SET TIME ZONE 'europe/paris'
SHOW timezone
SET TIME ZONE 'nowhere'
SET TIME ZONE 'UTC'
SET lock_timeout = 1500
SHOW lock_timeout
SET lock_timeout TO '120s'
SHOW lock_timeout
SET lock_timeout = -1
SET lock_timeout = '1500us'
SHOW lock_timeout
SET lock_timeout = 1, 2
RESET lock_timeout
SET work_mem = '65536kB'
SHOW work_mem
SET work_mem = 1024
SHOW work_mem
SET work_mem = '1kB'
SET work_mem = 'much'
SET client_min_messages = debug
SHOW client_min_messages
SET client_min_messages = 'WARNING'
SHOW client_min_messages
RESET client_min_messages
SET synchronous_commit = false
SHOW synchronous_commit
SET enable_seqscan = 0
SHOW enable_seqscan
RESET enable_seqscan
SET extra_float_digits = +02
SHOW extra_float_digits
SET extra_float_digits = 4
RESET extra_float_digits
SET SCHEMA 'One'
SHOW search_path
SET SCHEMA one
SET search_path = 'a, b', "$user", C
SHOW search_path
SET search_path = ''
SHOW search_path
SELECT set_config('search_path', '', false)
RESET search_path
SET nonsense = 1
SHOW nonsense
RESET nonsense
SELECT current_setting('nonsense')
SELECT current_setting('nonsense', true)
SELECT set_config('nonsense', '1', false)
SHOW app.missing
SET App.Tenant = 007
SHOW app.tenant
SELECT set_config('app.tenant', NULL, false)
SET server_version = 1
RESET server_version
SET ROLE NONE
SHOW role
RESET ROLE
SET SESSION AUTHORIZATION DEFAULT
SET application_name = 'a é'
SHOW application_name
SET LOCAL app.tenant = 'local'
SHOW app.tenant
BEGIN DEFERRABLE, READ ONLY
SHOW transaction_deferrable
SET LOCAL app.tenant = 'local'
SAVEPOINT s
SET app.tenant = 'saved'
ROLLBACK TO s
SHOW app.tenant
COMMIT AND CHAIN
SHOW transaction_deferrable
SHOW app.tenant
SELECT 1
SET TRANSACTION READ WRITE
ROLLBACK
SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL SERIALIZABLE
SHOW default_transaction_isolation
SHOW TRANSACTION ISOLATION LEVEL
RESET default_transaction_isolation
BEGIN
DISCARD ALL
ROLLBACK
CREATE SEQUENCE s
SELECT nextval('s')
DISCARD SEQUENCES
SELECT currval('s')
DISCARD PLANS
DISCARD TEMP
DISCARD NOTHING
CREATE TABLE t (a int)
VACUUM (ANALYZE, VERBOSE false) t (a)
VACUUM FULL FREEZE t, t
VACUUM (NONSENSE) t
VACUUM missing
ANALYZE missing
LOCK t IN ACCESS SHARE MODE
BEGIN READ ONLY
LOCK TABLE ONLY t IN ACCESS SHARE MODE NOWAIT
LOCK TABLE missing IN ACCESS SHARE MODE
ROLLBACK
NOTIFY c, 1
SELECT pg_notify('', 'x')
UNLISTEN *
DROP DATABASE missing
DROP DATABASE IF EXISTS missing
CREATE DATABASE template0
SELECT 'no.t'::regclass
SELECT 'no.t[]'::regtype
SELECT 'no.t'::regproc
SELECT 'no.t(int)'::regprocedure
SELECT 'public.nothing'::regclass
SELECT 'nothing(int)'::regprocedure
SELECT 'nothing'::regtype
SELECT to_regclass('no.t'), to_regtype('no.t')
SELECT has_table_privilege('no.t', 'select')
SELECT nextval('no.t')
