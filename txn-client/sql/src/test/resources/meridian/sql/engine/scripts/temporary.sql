-- One statement a line. Rows are compared in sorted order.
CREATE TABLE t (id int PRIMARY KEY, v text)
INSERT INTO t VALUES (1, 'stored')
SELECT pg_my_temp_schema() = 0
SELECT * FROM pg_temp.t
CREATE TEMP TABLE t (id serial PRIMARY KEY, v text UNIQUE CHECK (v <> ''))
CREATE TEMPORARY TABLE t (a int)
CREATE LOCAL TEMP TABLE IF NOT EXISTS t (a int)
CREATE TEMP TABLE public.u (a int)
CREATE TEMP INDEX ON t (v)
INSERT INTO t (v) VALUES ('a'), ('b') RETURNING *
INSERT INTO t (v) VALUES ('c'), ('a')
INSERT INTO t (v) VALUES ('')
INSERT INTO t (v) VALUES ('a'), ('c') ON CONFLICT (v) DO UPDATE SET v = 'aa' RETURNING *
SELECT * FROM t
SELECT pg_temp.t.v, p.v FROM pg_temp.t JOIN public.t p USING (id) FOR UPDATE
SELECT currval('t_id_seq'), lastval(), setval('pg_temp.t_id_seq', 50), nextval('t_id_seq')
SELECT last_value FROM t_id_seq
SELECT relname, relkind, relpersistence, pg_table_is_visible(oid) FROM pg_class WHERE relnamespace = pg_my_temp_schema()
SELECT table_type FROM information_schema.tables WHERE table_name = 't' AND table_schema ~ '^p'
SELECT 't'::regclass::text, 'public.t'::regclass::text, current_schema(), cardinality(current_schemas(true))
SET search_path = public, pg_temp
SELECT * FROM t
SET search_path = pg_temp, public
CREATE TABLE implicit (a int)
RESET search_path
SELECT relpersistence FROM pg_class WHERE relname = 'implicit'
BEGIN
DELETE FROM t WHERE v = 'b'
SAVEPOINT s
INSERT INTO t (v) VALUES ('d')
INSERT INTO public.t VALUES (2, 'both')
DROP TABLE t
SELECT * FROM t
ROLLBACK TO s
SELECT * FROM t
COMMIT
BEGIN
TRUNCATE t RESTART IDENTITY
INSERT INTO t (v) VALUES ('e') RETURNING id
CREATE TEMP TABLE gone (a int)
ROLLBACK
SELECT * FROM gone
INSERT INTO t (v) VALUES ('f') RETURNING id
UPDATE t SET id = id + 100
INSERT INTO t (v) SELECT v || 'x' FROM t
ALTER TABLE t ADD n numeric DEFAULT 1.5, ALTER id TYPE text
CREATE INDEX by_n ON t (n, lower(v))
SELECT * FROM t WHERE n = 1.5 AND lower(v) = 'aa'
DROP INDEX by_n
ALTER TABLE t RENAME TO r
ALTER TABLE r SET SCHEMA public
ALTER TABLE t SET SCHEMA pg_temp
COMMENT ON TABLE r IS 'mine'
SELECT obj_description('r'::regclass)
CREATE TEMP TABLE child (v text REFERENCES r (v) ON DELETE CASCADE)
INSERT INTO child VALUES ('aa'), ('c')
INSERT INTO child VALUES ('nope')
DELETE FROM r WHERE v = 'c'
SELECT * FROM child
CREATE TEMP TABLE bad (id int REFERENCES t)
CREATE TABLE bad (v text REFERENCES r (v))
CREATE VIEW both_kinds AS SELECT r.v, t.id FROM r, t WHERE r.v = 'aa'
SELECT relpersistence FROM pg_class WHERE relname = 'both_kinds'
CREATE VIEW public.bad AS SELECT * FROM r
CREATE MATERIALIZED VIEW bad AS SELECT * FROM r
DROP TABLE t
ALTER TABLE t ALTER v TYPE int USING 7
SELECT * FROM both_kinds
CREATE FUNCTION pg_temp.twice(n int) RETURNS int LANGUAGE sql AS 'SELECT 2 * n'
SELECT twice(2)
SELECT pg_temp.twice(2)
CREATE FUNCTION shout() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.v := upper(NEW.v); RETURN NEW; END $$
CREATE TRIGGER shout BEFORE INSERT ON r FOR EACH ROW EXECUTE FUNCTION shout()
INSERT INTO r (id, v) VALUES ('z', 'z') RETURNING v
DROP FUNCTION shout
CREATE TABLE bad (a int) ON COMMIT DROP
CREATE TEMP TABLE brief (a serial) ON COMMIT DROP
SELECT * FROM brief
CREATE TEMP TABLE emptied (a int PRIMARY KEY) ON COMMIT DELETE ROWS
INSERT INTO emptied VALUES (1)
SELECT * FROM emptied
BEGIN
INSERT INTO emptied VALUES (1), (2)
CREATE TEMP TABLE brief ON COMMIT DROP AS SELECT * FROM emptied
CREATE VIEW of_brief AS SELECT * FROM brief
SELECT * FROM of_brief
COMMIT
SELECT * FROM emptied
SELECT * FROM of_brief
SELECT to_regclass('brief'), to_regclass('brief_a_seq')
CREATE FUNCTION total(n int) RETURNS bigint LANGUAGE plpgsql AS $$ DECLARE s bigint; BEGIN CREATE TEMP TABLE work (id serial, i int); INSERT INTO work (i) SELECT generate_series(1, n); SELECT sum(i + id) INTO s FROM work; DROP TABLE work; RETURN s; END $$
SELECT total(n) FROM generate_series(1, 4) n
SELECT g AS id, g % 7 AS m INTO TEMP many FROM generate_series(1, 5000) g
ALTER TABLE many ADD PRIMARY KEY (id)
SELECT count(*), sum(m) FROM many WHERE id > 17
SELECT id FROM many ORDER BY id DESC LIMIT 2
DELETE FROM many WHERE m > 0
SELECT count(*) FROM many
ANALYZE many
WITH q AS (SELECT 1 AS a) SELECT a, a IS DISTINCT FROM 2 AS into INTO TABLE copied FROM q UNION ALL SELECT 2, false
SELECT * FROM copied
SELECT 1 INTO copied
BEGIN READ ONLY
SELECT count(*) FROM many
COMMIT
BEGIN
DISCARD TEMP
SELECT * FROM many
ROLLBACK
SELECT count(*) FROM many
DISCARD TEMP
SELECT count(*) FROM pg_class WHERE relnamespace = pg_my_temp_schema()
DROP TABLE t
CREATE TEMP SEQUENCE own_numbers
BEGIN READ ONLY
SELECT nextval('own_numbers'), setval('own_numbers', 7)
COMMIT
CREATE TEMP TABLE sliced (a int) PARTITION BY RANGE (a)
CREATE INDEX sliced_a ON sliced (a)
DROP INDEX CONCURRENTLY sliced_a
SELECT count(*) FROM pg_class WHERE relname = 'sliced_a'
