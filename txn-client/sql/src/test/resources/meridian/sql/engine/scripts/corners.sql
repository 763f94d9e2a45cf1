-- One statement a line. Rows are compared in sorted order.
CREATE TABLE a (id int PRIMARY KEY, v int, s varchar(4))
CREATE TABLE b (id int PRIMARY KEY, parent int CONSTRAINT up REFERENCES a ON DELETE CASCADE)
CREATE TABLE log (n serial, what text)
INSERT INTO a VALUES (1, 10, 'x'), (2, 20, 'y')
UPDATE a SET v = w FROM LATERAL (SELECT v AS w) l
UPDATE a SET v = w FROM LATERAL (SELECT a.v AS w) l
UPDATE a SET v = w FROM (SELECT v AS w) l
DELETE FROM a USING generate_series(1, a.id) g
DELETE FROM a USING b JOIN LATERAL (SELECT a) l ON true
UPDATE a SET v = w FROM b, LATERAL (SELECT b.id AS w) l
SELECT * FROM (a JOIN b USING (id)) j FOR UPDATE OF j
SELECT * FROM a JOIN b USING (id) AS j FOR UPDATE OF j
SELECT * FROM (a JOIN b USING (id)) j FOR UPDATE
SELECT string_agg(DISTINCT s, ',' ORDER BY s) FROM a
SELECT string_agg(DISTINCT s::text, ',' ORDER BY s::text) FROM a
SELECT string_agg(DISTINCT s::text, ',' ORDER BY s) FROM a
SELECT string_agg(DISTINCT s, ',' ORDER BY s::text) FROM a
SELECT id, (WITH w AS (SELECT 1) SELECT count((SELECT a.id FROM w))) FROM a
WITH w AS (SELECT 1) SELECT (SELECT count((SELECT a.id FROM w))) FROM a
SELECT * FROM rank() OVER (ORDER BY random())
SELECT * FROM ROWS FROM (count(*) FILTER (WHERE true))
SELECT * FROM generate_series(1, 2) over (n)
SELECT * FROM pg_catalog.generate_series(1, 2) filter
ALTER TABLE b ALTER CONSTRAINT up NOT VALID
ALTER TABLE b ALTER CONSTRAINT up DEFERRABLE NO INHERIT
SET standard_conforming_strings = off
SELECT U&'\0061'
SELECT 1 AS U&"\0061"
RESET standard_conforming_strings
WITH u AS (UPDATE a SET v = 11 WHERE id = 1 RETURNING v) INSERT INTO a VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET v = (SELECT v + 1 FROM u) RETURNING *
SELECT * FROM a
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO log (what) VALUES (concat_ws(' ', TG_WHEN, TG_LEVEL, TG_OP, TG_TABLE_NAME, NEW, OLD)); RETURN coalesce(NEW, OLD); END $$
CREATE TRIGGER t1 AFTER INSERT OR UPDATE OR DELETE ON a FOR EACH ROW EXECUTE FUNCTION note()
CREATE TRIGGER t2 AFTER INSERT OR UPDATE OR DELETE ON a EXECUTE FUNCTION note()
CREATE TRIGGER t3 BEFORE INSERT ON a FOR EACH ROW EXECUTE FUNCTION note()
CREATE TRIGGER t1 AFTER INSERT OR UPDATE OR DELETE ON b FOR EACH ROW EXECUTE FUNCTION note()
CREATE TRIGGER t2 AFTER INSERT ON b EXECUTE FUNCTION note()
CREATE TRIGGER t3 BEFORE INSERT ON b EXECUTE FUNCTION note()
WITH x AS (INSERT INTO a VALUES (3), (4) RETURNING id) INSERT INTO b SELECT id, id FROM x
WITH x AS (INSERT INTO a VALUES (5), (6), (7) RETURNING id) INSERT INTO b SELECT id, 1 FROM x LIMIT 2
WITH x AS (INSERT INTO a VALUES (8), (9) RETURNING id), y AS (INSERT INTO b SELECT id, id FROM x RETURNING id) SELECT * FROM y
WITH x AS (INSERT INTO a VALUES (10), (11)), y AS (INSERT INTO b VALUES (10, 1), (11, 1)) SELECT 1
WITH x AS (DELETE FROM a WHERE id IN (3, 4) RETURNING id) INSERT INTO b SELECT id + 20, 1 FROM x
SELECT * FROM log
CREATE TABLE drawn (id serial, seen bigint)
INSERT INTO drawn (seen) VALUES (0), (0) RETURNING id, currval('drawn_id_seq')
CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.seen := lastval(); RETURN NEW; END $$
CREATE TRIGGER t BEFORE INSERT ON drawn FOR EACH ROW EXECUTE FUNCTION see()
INSERT INTO drawn (seen) VALUES (0), (0), (0) RETURNING *
CREATE TYPE planet AS ENUM ('venus', 'earth', 'uranus')
ALTER TYPE planet ADD VALUE 'mercury' BEFORE 'venus'
ALTER TYPE planet ADD VALUE 'saturn' BEFORE 'uranus'
ALTER TYPE planet ADD VALUE 'mars' AFTER 'earth'
ALTER TYPE planet ADD VALUE 'neptune'
CREATE FUNCTION home(p planet DEFAULT 'earth', ps planet[] DEFAULT '{earth,mars}') RETURNS text LANGUAGE sql AS 'SELECT p::text || ps::text'
ALTER TYPE planet RENAME VALUE 'earth' TO 'terra'
SELECT home()
SELECT enumlabel, enumsortorder FROM pg_enum
DO $$ BEGIN FOR i IN 1..30 LOOP EXECUTE format('ALTER TYPE planet ADD VALUE %L BEFORE %L', 'rock' || i, 'saturn'); END LOOP; END $$
SELECT enumlabel, enumsortorder FROM pg_enum
BEGIN
ALTER TYPE planet ADD VALUE 'pluto'
ALTER TYPE planet RENAME VALUE 'pluto' TO 'eris'
ALTER TYPE planet RENAME VALUE 'terra' TO 'earth'
SELECT 'earth'::planet::text, enum_first(NULL::planet)::text, enum_range(NULL, 'venus'::planet)::text
SAVEPOINT s
SELECT 'eris'::planet::text
ROLLBACK TO s
SELECT enum_last(NULL::planet)::text
ROLLBACK TO s
SELECT enum_range(NULL::planet)::text
ROLLBACK TO s
COMMIT
SELECT 'eris'::planet::text
SELECT * FROM json_to_record('{"a": 1}') AS (b int, b text)
SELECT timezone('::/0', '00:00:00+15:59'::timetz)
SELECT ROW(NULL, 1) <= ROW(c::int2, 2) FROM (SELECT 100000 AS c OFFSET 0) t
SELECT c::int2 + (ROW(NULL, 1) > ROW(c, c))::int FROM (SELECT 100000 AS c OFFSET 0) t
SELECT initcap(c::name), initcap('é'::text::name), initcap('é'::name) FROM (SELECT 'é'::bpchar AS c OFFSET 0) t
SELECT '22003003-04-12 0:05:06 America/New_York'::timetz, '500000-07-01 0:05 America/New_York'::timetz
SELECT 1 / (i - 1) FROM (SELECT i, (30000 * i)::int2 AS s FROM generate_series(1, 2) i OFFSET 0) t WHERE s > 0
SELECT 1 / (i - 1) FROM generate_series(1, 2) i WHERE (30000 * i)::int2 > 0
INSERT INTO a (id) SELECT 1 / (2 - i) FROM generate_series(1, 2) i
SELECT (SELECT 1 / i FROM (VALUES (1), (0)) t (i))
SELECT "timestamp"('2025-03-08 02:30'::timestamp(0))
SELECT '"\u\u000000"'::jsonb
SELECT '[1 "a\n\u0000"]'::jsonb
SELECT CASE i::int2 WHEN NULL THEN 1 ELSE nullif(i + 1, 2) END FROM (SELECT 70000 AS i OFFSET 0) t
CREATE VIEW guarded WITH (security_barrier = 100) AS SELECT 1
CREATE VIEW guarded WITH (security_barrier = yes, security_invoker) AS SELECT 1
CREATE TABLE tuned (a int) WITH (autovacuum_enabled = 'sometimes')
CREATE UNLOGGED TABLE IF NOT EXISTS pg_temp.fast (a int)
BEGIN
SAVEPOINT s
SET TRANSACTION READ ONLY
SAVEPOINT later
RELEASE later
SHOW transaction_read_only
RELEASE s
SHOW transaction_read_only
INSERT INTO log (what) VALUES ('writable again')
ROLLBACK
CREATE PROCEDURE one(OUT n int) LANGUAGE sql AS 'SELECT 1'
CALL one(1 / 0)
CREATE TABLE top (a int CHECK (a > 0)) PARTITION BY LIST (a)
CREATE TABLE middle (a int)
ALTER TABLE top ATTACH PARTITION middle FOR VALUES FROM (1) TO (2)
SELECT (1 / z, 1) >= (z + NULL, 2) FROM (SELECT 0 AS z OFFSET 0) t
SELECT (1, 1 / z) < (1, abs(z + NULL)) FROM (SELECT 0 AS z OFFSET 0) t
SELECT (ROW(substr(c0, 0, c1), 3) >= ROW("substring"(NULL, c1, 1), ' +42')) FROM (SELECT 'a'::text AS c0, -7 AS c1 OFFSET 0) t
CREATE TABLE null_pair (a int, b int, g bool GENERATED ALWAYS AS ((a, b) > (1, NULL)) STORED)
CREATE INDEX ON null_pair (b) WHERE (a, b) > (1, NULL)
INSERT INTO null_pair VALUES (0, 1), (1, 1), (2, 1), (2, NULL)
SELECT * FROM null_pair
SELECT a, b FROM null_pair WHERE (a, b) > (1, NULL)
