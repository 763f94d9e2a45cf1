-- One statement a line. What the catalogs remember of earlier statements, and which objects are in use.
CREATE TABLE d (a int, b int, c text DEFAULT 'x', e int, f int UNIQUE CHECK (f > 0))
ALTER TABLE d DROP b, DROP e
ALTER TABLE d ADD g int REFERENCES d (f), ALTER a TYPE text
ALTER TABLE d ADD h int
ALTER TABLE d DROP h
COMMENT ON COLUMN d.g IS 'last'
SELECT attnum, attname, attisdropped, atttypid FROM pg_attribute WHERE attrelid = 'd'::regclass AND attnum > 0
SELECT relnatts, col_description(oid, 6) FROM pg_class WHERE relname = 'd'
SELECT conname, conkey, confkey FROM pg_constraint WHERE conrelid = 'd'::regclass
SELECT indkey::text FROM pg_index WHERE indrelid = 'd'::regclass
SELECT adnum FROM pg_attrdef WHERE adrelid = 'd'::regclass
SELECT column_name::text, ordinal_position::int FROM information_schema.columns WHERE table_name = 'd'
CREATE INDEX d_c ON d (c COLLATE "C" text_pattern_ops DESC, a COLLATE "default", lower(c) COLLATE "POSIX")
CREATE INDEX d_a ON d (a COLLATE "C" text_ops)
CREATE INDEX ON d (f COLLATE "C")
SELECT pg_get_indexdef(indexrelid), indcollation::text, indoption::text FROM pg_index WHERE indrelid = 'd'::regclass
CREATE TABLE u (n int)
INSERT INTO u VALUES (1), (1)
CREATE UNIQUE INDEX CONCURRENTLY u_n ON u (n)
SELECT indisvalid, indisready, indisunique FROM pg_index WHERE indrelid = 'u'::regclass
CREATE UNIQUE INDEX CONCURRENTLY u_n ON u (n)
CREATE UNIQUE INDEX CONCURRENTLY IF NOT EXISTS u_n ON u (n)
INSERT INTO u VALUES (2), (2)
INSERT INTO u VALUES (3) ON CONFLICT (n) DO NOTHING
SELECT count(*) FROM u WHERE n = 2
REINDEX INDEX u_n
DELETE FROM u
INSERT INTO u VALUES (1), (2)
REINDEX INDEX u_n
SELECT indisvalid, indisready FROM pg_index WHERE indrelid = 'u'::regclass
INSERT INTO u VALUES (2)
SELECT n FROM u WHERE n = 2
CREATE INDEX CONCURRENTLY u_q ON u ((1 / (n - 1)))
INSERT INTO u VALUES (3)
SELECT indexrelid::regclass::text, indisvalid FROM pg_index WHERE indrelid = 'u'::regclass
DROP INDEX u_q
CREATE TABLE p (a int NOT NULL, b int) PARTITION BY LIST (a)
CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1)
CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2)
CREATE INDEX p_b ON ONLY p (b)
CREATE INDEX p1_b ON p1 (b)
CREATE INDEX p2_b ON p2 (b)
CREATE INDEX p2_c ON p2 (b)
CREATE VIEW links AS SELECT indexrelid::regclass::text, indisvalid, inhparent::regclass::text FROM pg_index LEFT JOIN pg_inherits ON inhrelid = indexrelid WHERE indrelid::regclass::text ~ '^p\d?$'
TABLE links
ALTER INDEX p_b ATTACH PARTITION p1_b
ALTER INDEX p_b ATTACH PARTITION p1_b
TABLE links
ALTER INDEX p_b ATTACH PARTITION p2_c
ALTER INDEX p_b ATTACH PARTITION p2_b
TABLE links
DROP INDEX p2_c
DROP INDEX p2_b
ALTER TABLE p1 ADD PRIMARY KEY (a)
CREATE UNIQUE INDEX p_a ON p (a)
TABLE links
ALTER TABLE p DETACH PARTITION p1
TABLE links
ALTER TABLE p ATTACH PARTITION p1 FOR VALUES IN (1)
TABLE links
DROP INDEX p_b
TABLE links
CREATE VIEW v1 AS SELECT n, n + 1 AS m FROM u WHERE n IN (SELECT 1) ORDER BY 1
CREATE VIEW v2 AS SELECT m FROM v1
CREATE VIEW v3 AS SELECT DISTINCT n FROM u
CREATE VIEW v4 AS SELECT n FROM v3
CREATE VIEW v5 AS SELECT n, count(*) OVER () FROM u
CREATE VIEW v6 AS SELECT n FROM u LIMIT 1
SELECT table_name::text, is_updatable::text, is_insertable_into::text FROM information_schema.views WHERE table_name ~ '^v\d'
SELECT table_name::text, is_insertable_into::text FROM information_schema.tables WHERE table_name ~ '^(v\d|u|pg_class)$'
SELECT table_name::text, column_name::text, is_updatable::text FROM information_schema.columns WHERE table_name ~ '^v\d'
SELECT relname, pg_relation_is_updatable(oid, false) FROM pg_class WHERE relname ~ '^(v\d|u|u_n|p)$'
CREATE TYPE pair AS (a int, b int)
CREATE TABLE pair (a int)
CREATE TABLE IF NOT EXISTS pair (a int)
CREATE SEQUENCE pair
CREATE INDEX pair ON u (n)
ALTER TABLE u RENAME TO pair
SELECT * FROM pair
INSERT INTO pair VALUES (1, 2)
DROP TABLE pair
CREATE TYPE vague AS (u unknown)
ALTER TABLE u OWNER TO CURRENT_USER
ALTER TABLE u OWNER TO public
CREATE PROCEDURE half(n int, OUT h int) LANGUAGE sql AS 'SELECT n / 2'
SELECT half(4)
SELECT half(4, NULL)
CALL half(4, NULL)
CALL sum(1)
DO $$ DECLARE h int; BEGIN CALL half(4, h); END $$
DO $$ DECLARE h smallint; BEGIN CALL half(4, h); END $$
DO $$ DECLARE r u; BEGIN GET DIAGNOSTICS r = ROW_COUNT; END $$
BEGIN
DECLARE c CURSOR FOR SELECT * FROM v1
SAVEPOINT s
TRUNCATE u
ROLLBACK TO s
ALTER TABLE u ADD x int
ROLLBACK TO s
DROP TABLE u CASCADE
ROLLBACK TO s
CLOSE c
TRUNCATE u
DECLARE c CURSOR FOR SELECT * FROM p
DROP TABLE p1
ROLLBACK
BEGIN
DECLARE held CURSOR WITH HOLD FOR SELECT * FROM d
COMMIT
TRUNCATE d
CLOSE held
CREATE FUNCTION widen() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN ALTER TABLE u ADD y int; RETURN NEW; END $$
CREATE TRIGGER widen BEFORE INSERT ON u FOR EACH ROW EXECUTE FUNCTION widen()
INSERT INTO u VALUES (9)
CREATE TRIGGER own BEFORE INSERT ON p1 FOR EACH ROW EXECUTE FUNCTION widen()
CREATE TRIGGER other BEFORE INSERT ON p FOR EACH ROW EXECUTE FUNCTION widen()
ALTER TRIGGER other ON p RENAME TO own
CREATE OR REPLACE TRIGGER own AFTER INSERT ON p FOR EACH ROW EXECUTE FUNCTION widen()
SELECT tgrelid::regclass::text, tgname, tgtype FROM pg_trigger WHERE tgrelid::regclass::text ~ '^p\d?$'
CREATE MATERIALIZED VIEW m AS SELECT 1 AS one
SELECT * FROM m FOR SHARE
CREATE TABLE loose (b boolean DEFAULT 1 IN (1, 2))
CREATE TABLE p3 PARTITION OF p FOR VALUES IN (abs(a))
UPDATE d SET a = 1 FROM d, LATERAL (SELECT c) s
CREATE TABLE q (a int) PARTITION BY LIST (a)
CREATE TABLE q1 PARTITION OF q FOR VALUES IN (1)
CREATE FUNCTION bump() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.a := 2; RETURN NEW; END $$
CREATE TRIGGER bump BEFORE INSERT ON q FOR EACH ROW EXECUTE FUNCTION bump()
INSERT INTO q VALUES (1)
