-- One statement a line. Rows are compared in sorted order.
CREATE DOMAIN code AS text COLLATE "C" CHECK (upper(VALUE) <> 'Ü')
SELECT 'ü'::code
CREATE DOMAIN subcode AS code
CREATE TYPE tagged AS (tag text COLLATE "C", note text)
CREATE TABLE t (id int PRIMARY KEY, c text COLLATE "C" CHECK (upper(c) <> 'É'), d text, p varchar(5) COLLATE "POSIX", k code, s subcode, o code COLLATE "default", a text[] COLLATE "C", r tagged, g text GENERATED ALWAYS AS (upper(c)) STORED)
INSERT INTO t VALUES (1, 'é', 'é', 'é', 'é', 'é', 'é', '{é}', '(é,é)') RETURNING upper(c), upper(d), g
SELECT upper(c), upper(d), upper(p), upper(k), upper(s), upper(o), upper(a[1]), upper((r).tag), upper((r).note), g FROM t
SELECT initcap(c), lower(c || 'É'), upper(d || c), upper(c::varchar), upper(d::code), upper(coalesce(d, c)), upper(nullif(c, '')), upper(greatest(d, c)) FROM t
SELECT c ILIKE 'É', d ILIKE 'É', 'É' ILIKE c, c ~* 'É', c ~ '\w', d ~ '\w', regexp_replace(c, '\w', 'x'), c SIMILAR TO '[[:alpha:]]' FROM t
SELECT c ILIKE ANY (ARRAY['É']), d ILIKE ANY (ARRAY['É']), 'É' ILIKE ANY (a), 'É' ILIKE ANY (SELECT c FROM t) FROM t
SELECT upper(c COLLATE "default"), c ILIKE 'É' COLLATE "default", upper(c || d COLLATE "default"), upper('é'::name COLLATE "default") FROM t
SELECT upper(CASE c WHEN 'é' THEN d END), upper(CASE d WHEN 'é' THEN c END), upper((SELECT c FROM t)), upper((t).c), upper(to_json(c)::text) FROM t
SELECT upper(x), upper(y), upper(z) FROM (SELECT c, d COLLATE "C", c COLLATE "default" FROM t) q (x, y, z)
SELECT upper(max(c)), upper(max(d)), upper(string_agg(c, ',')), upper((array_agg(c))[1]) FROM t
SELECT upper(c), upper(first_value(c) OVER (ORDER BY c)) FROM t GROUP BY ROLLUP (c)
SELECT upper(x) FROM t, unnest(a) x
SELECT upper(x) FROM (SELECT d x FROM t UNION ALL SELECT c FROM t) q
SELECT count(*) FROM (SELECT d x FROM t UNION ALL SELECT c FROM t) q WHERE x ILIKE 'É'
SELECT upper(x) FROM (VALUES ('é'), ('ü' COLLATE "C")) v (x)
WITH w AS MATERIALIZED (SELECT c FROM t) SELECT upper(c) FROM w
WITH RECURSIVE w (x, n) AS (SELECT c, 1 FROM t UNION ALL SELECT upper(x), 2 FROM w WHERE n = 1) SELECT x FROM w
SELECT upper(c) FROM t FULL JOIN (SELECT c FROM t) u USING (c)
SELECT upper(u.d) FROM t JOIN t u ON t.c = u.d WHERE u.d ILIKE 'É' AND t.c NOT ILIKE 'É'
UPDATE t SET d = upper(c) WHERE c NOT ILIKE 'É' RETURNING d
INSERT INTO t (id, c) VALUES (1, 'ü') ON CONFLICT (id) DO UPDATE SET d = upper(excluded.c) RETURNING d
CREATE FUNCTION shout(x text) RETURNS text LANGUAGE sql AS 'SELECT upper(x)'
CREATE FUNCTION yell(x text) RETURNS text LANGUAGE plpgsql AS 'DECLARE y text := x; BEGIN RETURN shout(y); END'
SELECT shout(c), shout(d), yell(c), yell(d) FROM t
CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS 'DECLARE v t.c%TYPE := NEW.c; r record; BEGIN SELECT c INTO r FROM t; NEW.d := upper(NEW.c) || upper(v) || upper(r.c); RETURN NEW; END'
CREATE TRIGGER fill BEFORE UPDATE ON t FOR EACH ROW WHEN (NEW.c NOT ILIKE 'É') EXECUTE FUNCTION fill()
UPDATE t SET id = 1 RETURNING d
CREATE VIEW v (x, y) AS SELECT c, d FROM t
SELECT upper(x), upper(y) FROM v
CREATE OR REPLACE VIEW v (x, y) AS SELECT c COLLATE "POSIX", d FROM t
CREATE OR REPLACE VIEW v (x, y) AS SELECT c, d COLLATE "default" FROM t
SELECT pg_get_viewdef('v')
CREATE TABLE copied AS SELECT c, d, p, k, o FROM t
CREATE TABLE alike (LIKE copied)
SELECT table_name, column_name, collation_schema, collation_name FROM information_schema.columns WHERE table_name IN ('t', 'v', 'copied', 'alike')
SELECT domain_name, collation_name FROM information_schema.domains WHERE domain_name IN ('code', 'subcode')
SELECT attname, attcollation FROM pg_attribute WHERE attrelid = 'tagged'::regclass
CREATE TABLE u (c text)
CREATE UNIQUE INDEX once ON u (upper(c))
CREATE INDEX plain ON u (c)
INSERT INTO u VALUES ('é')
ALTER TABLE u ALTER c TYPE text COLLATE "C"
SELECT c FROM u WHERE upper(c) = 'é'
INSERT INTO u VALUES ('É')
ALTER TABLE u ALTER c TYPE text
CREATE INDEX same ON u (c COLLATE "C")
CREATE INDEX other ON u (c COLLATE "default")
SELECT indexdef FROM pg_indexes WHERE tablename = 'u'
SELECT indexrelid::regclass::text, indcollation::text FROM pg_index WHERE indrelid = 'u'::regclass
CREATE TABLE parted (c text COLLATE "C") PARTITION BY LIST (upper(c))
CREATE TABLE small PARTITION OF parted FOR VALUES IN ('é')
INSERT INTO parted VALUES ('é')
SELECT upper(c) FROM small
CREATE TABLE stranger (c text)
ALTER TABLE parted ATTACH PARTITION stranger DEFAULT
CREATE TABLE twice (c text COLLATE "C" COLLATE "POSIX")
CREATE TABLE mixed (c text COLLATE "C", p text COLLATE "POSIX")
INSERT INTO mixed VALUES ('a', 'b')
SELECT c COLLATE "C" < p COLLATE "POSIX" FROM mixed
SELECT c COLLATE "default" IN ('a', p COLLATE "POSIX") FROM mixed
SELECT coalesce(c COLLATE "C", p COLLATE "POSIX") FROM mixed
SELECT replace(c COLLATE "C", 'x', p COLLATE "POSIX") FROM mixed
SELECT c < p COLLATE "C", c COLLATE "POSIX" || p, ROW(c, p) FROM mixed
WITH RECURSIVE r (x) AS (SELECT 'a'::text UNION ALL SELECT c FROM mixed, r WHERE false) TABLE r
SELECT 1 = '1' COLLATE "C", 'a'::char(3) = 'a ' COLLATE "C", pg_typeof('a' COLLATE "C"), 'a' COLLATE "C"
SELECT upper('é' COLLATE "C"), upper(('é' COLLATE "C")::varchar(3)), 'é' COLLATE "C" ILIKE 'É', upper(NULL COLLATE "C"), upper('é' COLLATE "C" COLLATE "default")
SELECT upper(coalesce('é' COLLATE "C", 'x')), upper((ARRAY['é' COLLATE "C"])[1]), upper((('{é}' COLLATE "C")::text[])[1]), concat('é' COLLATE "C", 1)
SELECT upper(x) FROM (SELECT 'é' COLLATE "C" AS x) s
SELECT upper(x) FROM (SELECT 'é' COLLATE "C" AS x UNION ALL SELECT 'è') s
SELECT upper(x) FROM (VALUES ('é' COLLATE "C")) s (x)
SELECT 1 UNION ALL SELECT '2' COLLATE "C"
SELECT ROW('a' COLLATE "C"), to_json(ROW('a' COLLATE "C")), 'a' COLLATE "C" IS NULL, CASE 'a' COLLATE "C" WHEN 'a' THEN 1 END
CREATE VIEW open_literal AS SELECT upper('é' COLLATE "C") AS a, 'b' COLLATE "C" AS b, 'a'::char(3) = 'a ' COLLATE "C" AS c, 1 = '1' COLLATE "C" AS d
SELECT pg_get_viewdef('open_literal'), pg_get_viewdef('open_literal', true), * FROM open_literal
SELECT upper(concat('é' COLLATE "C", 1)), upper(format('%s', 'é' COLLATE "C"))
WITH RECURSIVE r (x, n) AS (SELECT 'é' COLLATE "C", 1 UNION ALL SELECT x || 'a', n + 1 FROM r WHERE n < 2) SELECT upper(x) FROM r
