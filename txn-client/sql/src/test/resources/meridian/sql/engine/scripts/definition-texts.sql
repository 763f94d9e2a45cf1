-- One statement a line. The catalogs print views and expressions exactly as PostgreSQL does.
CREATE TYPE state AS ENUM ('new', 'old')
CREATE TYPE pair AS (x int, y text)
CREATE DOMAIN code AS varchar(8) DEFAULT 'none' CHECK (VALUE ~ '^[a-z]+$' AND length(VALUE) > 1)
CREATE FUNCTION total(VARIADIC numbers bigint[]) RETURNS bigint LANGUAGE sql IMMUTABLE AS 'SELECT numbers[1]'
CREATE FUNCTION shift(n int, by int DEFAULT 1) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT n + by'
CREATE FUNCTION noted() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'
CREATE TABLE t (id serial PRIMARY KEY, name varchar(20) DEFAULT 'x' CHECK (name IN ('x', 'y')), price numeric(8, 2) DEFAULT 0 CHECK (price BETWEEN 0 AND 1e3), n bigint DEFAULT -1 CHECK (n <> 0 OR NOT n > 2 * (id + 1)), s state DEFAULT 'new', c code, tags text[] DEFAULT '{}', at timestamptz DEFAULT now() + '1 day', day date DEFAULT CURRENT_DATE, j jsonb, p pair, twice numeric GENERATED ALWAYS AS (price * 2) STORED)
CREATE TABLE u (id int, t int REFERENCES t, flag boolean DEFAULT true CHECK (flag), ch char(3))
CREATE INDEX ON t (lower(name), (n + 1) DESC, (j ->> 'a')) WHERE name NOT LIKE 'a%' AND s = 'new'
CREATE TRIGGER a AFTER UPDATE ON t FOR EACH ROW WHEN (OLD.name <> NEW.name AND NEW.n = 1) EXECUTE FUNCTION noted()
CREATE TRIGGER b AFTER UPDATE ON u FOR EACH ROW WHEN (OLD.* IS DISTINCT FROM NEW.*) EXECUTE FUNCTION noted()
SELECT conname, pg_get_constraintdef(oid), pg_get_constraintdef(oid, true), pg_get_expr(conbin, conrelid) FROM pg_constraint WHERE connamespace = 'public'::regnamespace
SELECT adnum, pg_get_expr(adbin, adrelid), pg_get_expr(adbin, adrelid, true) FROM pg_attrdef WHERE adrelid IN ('t'::regclass, 'u'::regclass)
SELECT pg_get_indexdef(indexrelid), pg_get_indexdef(indexrelid, 0, true), pg_get_indexdef(indexrelid, 2, true), pg_get_expr(indexprs, indrelid), pg_get_expr(indpred, indrelid, true) FROM pg_index WHERE indrelid = 't'::regclass
SELECT pg_get_triggerdef(oid), pg_get_triggerdef(oid, true) FROM pg_trigger WHERE NOT tgisinternal
SELECT action_condition::text FROM information_schema.triggers
CREATE VIEW v1 AS SELECT * FROM t WHERE name = 'x' AND c LIKE 'a' ESCAPE '!' AND id NOT IN (1, 2, n) ORDER BY 2 DESC NULLS LAST, id + 1 LIMIT 5 OFFSET 2
CREATE VIEW v2 (a, b) AS SELECT id, CASE WHEN n > 0 THEN 'plus' END FROM t UNION ALL SELECT 1.5, NULL EXCEPT (SELECT id, ch FROM u ORDER BY 1 LIMIT 1) ORDER BY 2
CREATE VIEW v3 AS SELECT t.id, count(*) FILTER (WHERE flag), string_agg(DISTINCT name, ',' ORDER BY name), rank() OVER w, sum(max(n)) OVER (PARTITION BY t.id ORDER BY abs(t.id) ROWS BETWEEN 1 PRECEDING AND CURRENT ROW) AS running FROM t LEFT JOIN u ON u.t = t.id GROUP BY t.id HAVING count(*) > 1 WINDOW w AS (ORDER BY t.id)
CREATE VIEW v4 AS WITH RECURSIVE r (n) AS (VALUES (1) UNION SELECT n + 1 FROM r WHERE n < 3), s AS NOT MATERIALIZED (SELECT id FROM t) SELECT r.n, (SELECT max(id) FROM t WHERE id > r.n), EXISTS (SELECT FROM s), ARRAY(SELECT 1) FROM r, t WHERE r.n IN (SELECT id FROM s)
CREATE VIEW v5 AS SELECT extract(year FROM at), at AT TIME ZONE 'UTC' AS utc, substring(name FROM 2 FOR 3), substring(name, 2) AS rest, trim(name), position('a' IN name), coalesce(n, 0), nullif(name, ''), CURRENT_TIMESTAMP(2), (p).y, tags[1:2], j['a'], name::text COLLATE "C" AS collated, id::text AS label, date(at), -n AS minus, total(1, id), shift(by => 2, n => id), nextval('t_id_seq') FROM t
CREATE VIEW v6 AS SELECT id, ch, g, o FROM t FULL JOIN u USING (id) CROSS JOIN generate_series(1, t.id) WITH ORDINALITY AS s (g, o), unnest(ARRAY[1], ARRAY['a']) z (a, b), jsonb_to_record(j) AS r (k int)
CREATE VIEW v7 AS SELECT n, name, GROUPING(n, name) FROM t GROUP BY id, ROLLUP (n, (name, price)), GROUPING SETS ((), s, CUBE (day))
CREATE VIEW v8 AS SELECT DISTINCT ON (n, id) t, (id, n) < (1, 2) AS less, (id, n) = (1, 2) AS same, n IS NOT DISTINCT FROM id AS alike, id NOT BETWEEN SYMMETRIC 1 AND n AS outside, ARRAY[id, 2]::bigint[] AS wide, ROW(1, 'a')::pair AS made, name = ANY (tags) AS tagged FROM t ORDER BY id, n
CREATE VIEW v9 AS SELECT * FROM (u NATURAL JOIN (SELECT 1 AS id, 2 AS z) s) j (a), (VALUES (1, 'a'), (2.5, NULL)) AS v (x, y)
CREATE VIEW v10 AS SELECT u.id, flag FROM u JOIN t USING (id)
CREATE MATERIALIZED VIEW v11 AS SELECT CASE s WHEN 'new' THEN 1 ELSE n END AS k FROM t
SELECT pg_get_viewdef('v1'::regclass), pg_get_viewdef('v1'::regclass, true)
SELECT pg_get_viewdef('v2'::regclass), pg_get_viewdef('v2'::regclass, true)
SELECT pg_get_viewdef('v3'::regclass), pg_get_viewdef('v3'::regclass, true)
SELECT pg_get_viewdef('v4'::regclass), pg_get_viewdef('v4'::regclass, true)
SELECT pg_get_viewdef('v5'::regclass), pg_get_viewdef('v5'::regclass, true)
SELECT pg_get_viewdef('v6'::regclass), pg_get_viewdef('v6'::regclass, true)
SELECT pg_get_viewdef('v7'::regclass), pg_get_viewdef('v7'::regclass, true)
SELECT pg_get_viewdef('v8'::regclass), pg_get_viewdef('v8'::regclass, true)
SELECT pg_get_viewdef('v9'::regclass), pg_get_viewdef('v9'::regclass, true)
SELECT definition FROM pg_matviews
ALTER TABLE u RENAME id TO key
ALTER TABLE u RENAME flag TO mark
ALTER TABLE u ADD id text
ALTER TABLE u RENAME TO w
SELECT pg_get_viewdef('v10'::regclass), pg_get_viewdef('v3'::regclass)
CREATE VIEW v12 AS SELECT 'a' = ANY ((SELECT tags FROM t)::text[]) AS found
SELECT pg_get_viewdef(ev_class), pg_get_ruledef(oid), pg_get_ruledef(oid, true) FROM pg_rewrite WHERE ev_class = 'v12'::regclass
CREATE TABLE ja (k int, a int, more int)
CREATE TABLE jb (k bigint, b int)
CREATE TABLE jc (k int, c int)
CREATE VIEW j1 AS SELECT j.k, j.b FROM (ja NATURAL JOIN jb) j
CREATE VIEW j2 AS SELECT p, q, b FROM (ja JOIN jb USING (k)) j (p, q)
CREATE VIEW j3 AS SELECT k, a FROM ja FULL JOIN jc USING (k) WHERE k > 0
CREATE VIEW j4 AS SELECT a, other.k FROM ja FULL JOIN jc USING (k), jb other
CREATE VIEW j5 AS SELECT * FROM (SELECT 1, 2, 3, 4, 5, 6) s (a, b, c, d, e, f) UNION ALL SELECT * FROM jb FULL JOIN jc USING (k), jb x FULL JOIN jc y USING (k)
CREATE VIEW j6 AS SELECT k, c FROM (ja JOIN jb USING (k)) j LEFT JOIN jc USING (k)
CREATE VIEW j7 AS SELECT w, z FROM (jb CROSS JOIN jc) j (w, x, y, z)
CREATE VIEW j8 AS SELECT k, (SELECT max(k) FROM jb) FROM ja LEFT JOIN jb USING (k) JOIN jc USING (k)
CREATE VIEW j9 AS SELECT o.m FROM ((jb JOIN jc USING (k)) i (l) JOIN ja ON a = l) o (m)
SELECT relname, pg_get_viewdef(oid), pg_get_viewdef(oid, true) FROM pg_class WHERE relname ~ '^j[0-9]$'
ALTER TABLE jb ADD z int, ADD a int, ADD w int
ALTER TABLE jb DROP z
SELECT relname, pg_get_viewdef(oid), pg_get_viewdef(oid, true) FROM pg_class WHERE relname ~ '^j[0-9]$'
ALTER TABLE jc RENAME k TO key
ALTER TABLE jc ADD k int
SELECT relname, pg_get_viewdef(oid), pg_get_viewdef(oid, true) FROM pg_class WHERE relname ~ '^j[0-9]$'
CREATE FUNCTION padded(a int, OUT r int, b int DEFAULT 1, c text DEFAULT 'x', d date DEFAULT NULL) LANGUAGE sql AS 'SELECT a'
SELECT parameter_name, parameter_default FROM information_schema.parameters WHERE specific_name LIKE 'padded%'
CREATE TABLE locked (id int PRIMARY KEY, name text)
CREATE VIEW rare_1 AS SELECT a.id FROM locked a JOIN locked b USING (id), generate_series(1, 2) FOR NO KEY UPDATE SKIP LOCKED
CREATE VIEW rare_2 AS SELECT locked.id FROM locked, (SELECT * FROM locked) q ORDER BY 1 LIMIT 2 FOR SHARE OF q FOR UPDATE OF locked, q
CREATE VIEW rare_3 (a, column2) AS VALUES (1, 'x'), (2, 'y')
CREATE VIEW rare_4 AS VALUES (1, 'x'), (2, 'y') ORDER BY 2 DESC, column1
CREATE VIEW rare_5 (a) AS VALUES (1, 'x'), (2, 'y') ORDER BY 1 LIMIT 1
CREATE VIEW rare_6 AS SELECT tableoid, l.tableoid::regclass AS name FROM locked l
SELECT pg_get_viewdef('rare_1'), pg_get_viewdef('rare_1', true)
SELECT pg_get_viewdef('rare_2'), pg_get_viewdef('rare_2', true)
SELECT pg_get_viewdef('rare_3'), pg_get_viewdef('rare_3', true)
SELECT pg_get_viewdef('rare_4'), pg_get_viewdef('rare_4', true)
SELECT pg_get_viewdef('rare_5'), pg_get_viewdef('rare_5', true)
SELECT pg_get_viewdef('rare_6'), pg_get_viewdef('rare_6', true)
CREATE INDEX locked_1 ON locked ((name COLLATE "POSIX"), ((name || 'x') COLLATE pg_catalog."C") DESC)
SELECT pg_get_indexdef('locked_1'::regclass)
