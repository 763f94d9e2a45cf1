-- One statement a line. Rows are compared in sorted order.
CREATE TABLE m (id serial, at date NOT NULL, city text DEFAULT 'a', n int CHECK (n >= 0), twice int GENERATED ALWAYS AS (2 * n) STORED, PRIMARY KEY (at, city, id)) PARTITION BY RANGE (at)
INSERT INTO m (at) VALUES ('2026-01-01')
SELECT * FROM m
CREATE TABLE m1 PARTITION OF m (n DEFAULT 1) FOR VALUES FROM (MINVALUE) TO ('2026-01-01')
CREATE TABLE m2 PARTITION OF m FOR VALUES FROM ('2026-01-01') TO (date '2026-01-01' + 31) PARTITION BY LIST (city)
CREATE TABLE m2a PARTITION OF m2 FOR VALUES IN ('a', 'b')
CREATE TABLE m2d PARTITION OF m2 DEFAULT
CREATE TABLE bad PARTITION OF m FOR VALUES FROM ('2026-01-31') TO (MAXVALUE)
CREATE TABLE bad PARTITION OF m FOR VALUES FROM ('2027-01-01') TO ('2027-01-01')
CREATE TABLE bad PARTITION OF m FOR VALUES IN ('2027-01-01')
CREATE TABLE bad PARTITION OF m2 FOR VALUES IN ('b')
CREATE TABLE bad PARTITION OF m2 DEFAULT
CREATE TABLE bad PARTITION OF m1 DEFAULT
CREATE TABLE bad (a int UNIQUE, b int) PARTITION BY LIST (b)
CREATE TABLE bad (a int, b int) PARTITION BY LIST (a, b)
CREATE TABLE bad (a int) PARTITION BY RANGE ((a + random()))
CREATE TABLE m3 (n int, dropped int, city text NOT NULL, twice int GENERATED ALWAYS AS (2 * n) STORED, at date NOT NULL, id int NOT NULL)
INSERT INTO m3 (n, city, at, id) VALUES (3, 'c', '2026-03-03', 100)
ALTER TABLE m ATTACH PARTITION m3 FOR VALUES FROM ('2026-03-01') TO ('2026-04-01')
ALTER TABLE m3 DROP dropped, ADD CONSTRAINT m_n_check CHECK (n>=0)
ALTER TABLE m ATTACH PARTITION m3 FOR VALUES FROM ('2026-04-01') TO ('2026-05-01')
ALTER TABLE m ATTACH PARTITION m3 FOR VALUES FROM ('2026-03-01') TO ('2026-04-01')
INSERT INTO m (at, city, n) VALUES ('2025-05-05', 'a', 1), ('2026-01-01', 'b', 2), ('2026-01-31', 'z', 3), ('2026-03-01', 'a', 4) RETURNING tableoid::regclass::text, *
INSERT INTO m (at) VALUES ('2026-02-01')
INSERT INTO m1 (at) VALUES ('2026-01-01')
INSERT INTO m2 (at) VALUES ('2025-01-01')
INSERT INTO m2d (at) VALUES ('2026-01-05')
INSERT INTO m1 (id, at) VALUES (50, '2025-01-01') RETURNING *
INSERT INTO m (id, at, city, n) VALUES (100, '2026-03-03', 'c', 9), (101, '2026-03-03', 'c', 9) ON CONFLICT (at, city, id) DO UPDATE SET n = m.n + excluded.n RETURNING *
INSERT INTO m (id, at, city) VALUES (100, '2026-03-03', 'c') ON CONFLICT DO NOTHING
INSERT INTO m (id, at, city) VALUES (100, '2026-03-03', 'c') ON CONFLICT (at, city, id) DO UPDATE SET at = '2020-01-01'
CREATE TABLE bad PARTITION OF m2 FOR VALUES IN ('z')
SELECT tableoid::regclass::text, * FROM m
SELECT count(*) FROM m
SELECT count(*) FROM ONLY m
SELECT id FROM m WHERE at < '2026-01-01'
SELECT id FROM m WHERE at <= '2026-01-01' AND 'a' < city
SELECT id FROM m WHERE at >= '2026-01-31' FOR UPDATE
SELECT min(at), max(id) FROM m
SELECT id, n FROM m ORDER BY at DESC, city, id LIMIT 2
SELECT a.id, b.id FROM m a JOIN m b ON a.n = b.n + 1
SELECT id, (SELECT count(*) FROM m b WHERE b.at < a.at) FROM m a
PREPARE since(date, text) AS SELECT id FROM m WHERE at > $1 AND city = $2
EXECUTE since('2025-12-31', 'a')
EXECUTE since(NULL, 'a')
DEALLOCATE since
UPDATE ONLY m SET n = 0
UPDATE m1 SET at = '2026-01-02'
UPDATE m2 SET at = '2026-03-02'
CREATE TABLE log (line text)
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO log VALUES (concat_ws(' ', TG_WHEN, TG_LEVEL, TG_OP, TG_TABLE_NAME)); RETURN coalesce(NEW, OLD); END $$
CREATE TRIGGER early BEFORE INSERT OR UPDATE OR DELETE ON m FOR EACH ROW EXECUTE FUNCTION note()
CREATE TRIGGER late AFTER INSERT OR UPDATE OR DELETE ON m FOR EACH ROW EXECUTE FUNCTION note()
CREATE TRIGGER whole AFTER UPDATE ON m EXECUTE FUNCTION note()
CREATE TRIGGER part AFTER UPDATE ON m1 EXECUTE FUNCTION note()
DROP TRIGGER late ON m1
CREATE TABLE ref (id int, at date, city text, FOREIGN KEY (at, city, id) REFERENCES m ON UPDATE CASCADE) PARTITION BY HASH (id, city)
CREATE TABLE ref0 PARTITION OF ref FOR VALUES WITH (MODULUS 2, REMAINDER 0)
CREATE TABLE ref1 PARTITION OF ref FOR VALUES WITH (MODULUS 4, REMAINDER 1)
CREATE TABLE bad PARTITION OF ref FOR VALUES WITH (MODULUS 4, REMAINDER 2)
CREATE TABLE bad PARTITION OF ref FOR VALUES WITH (MODULUS 3, REMAINDER 0)
CREATE TABLE ref3 PARTITION OF ref FOR VALUES WITH (MODULUS 4, REMAINDER 3)
INSERT INTO ref SELECT id, at, city FROM m
INSERT INTO ref VALUES (-1, '2025-01-01', 'a')
INSERT INTO ref (id) SELECT generate_series(-5, 5)
UPDATE m SET at = '2026-03-09', id = id + 1 WHERE id = 50 OR city = 'c' AND id > 100 RETURNING tableoid::regclass::text, *
SELECT * FROM log
SELECT tableoid::regclass::text, * FROM ref
DELETE FROM m2a
DELETE FROM m WHERE id = 100
TRUNCATE m3
DROP TABLE m3
ALTER TABLE m DETACH PARTITION m3
ALTER TABLE ref1 DROP CONSTRAINT ref_at_city_id_fkey
DELETE FROM ref WHERE at >= '2026-03-01'
ALTER TABLE m DETACH PARTITION m3
ALTER TABLE m DETACH PARTITION m3
INSERT INTO m3 (id, at, city) VALUES (1, '2000-01-01', 'x')
MERGE INTO m USING (VALUES (2), (77)) v (id) ON m.id = v.id WHEN MATCHED THEN UPDATE SET n = 20 WHEN NOT MATCHED THEN INSERT (id, at) VALUES (v.id, '2026-01-20')
ALTER TABLE m ADD extra bigserial, ALTER n SET DEFAULT 5, ADD CHECK (id > 0)
ALTER TABLE m1 ADD more int
ALTER TABLE m1 DROP extra
ALTER TABLE m DROP city
ALTER TABLE m ALTER extra TYPE numeric
ALTER TABLE m RENAME city TO town
ALTER TABLE m1 RENAME town TO city
ALTER TABLE m ALTER n SET NOT NULL
CREATE INDEX by_n ON m (n)
CREATE INDEX by_town ON ONLY m2 (lower(town))
CREATE INDEX of_a ON m2a (lower(town))
ALTER INDEX by_town ATTACH PARTITION of_a
DROP INDEX m1_n_idx
SELECT id, at, town, n, twice FROM m WHERE n = 20
SELECT relname, relkind, relispartition, pg_get_expr(relpartbound, oid), pg_get_partkeydef(oid) FROM pg_class WHERE relnamespace = 'public'::regnamespace
SELECT inhrelid::regclass::text, inhparent::regclass::text FROM pg_inherits
SELECT pg_get_indexdef(indexrelid), indisvalid FROM pg_index WHERE indrelid = 'm2'::regclass
SELECT conrelid::regclass::text, conname, conislocal FROM pg_constraint WHERE contype <> 'f' AND connamespace = 'public'::regnamespace
SELECT tgrelid::regclass::text, tgname, tgparentid <> 0 FROM pg_trigger WHERE NOT tgisinternal
SELECT relid::text FROM pg_partition_ancestors('m2a')
SELECT table_name, table_type FROM information_schema.tables WHERE table_schema = 'public'
DROP INDEX by_n
ALTER TABLE m DROP extra
DROP TRIGGER early ON m
SELECT * FROM m2a
TRUNCATE ONLY m
TRUNCATE m CASCADE
SELECT count(*) FROM ref
DROP TABLE m
DROP TABLE m CASCADE
SELECT relname FROM pg_class WHERE relnamespace = 'public'::regnamespace
CREATE SCHEMA e CREATE INDEX ON child (b) CREATE VIEW v AS SELECT a FROM child CREATE TABLE m (a int PRIMARY KEY) PARTITION BY RANGE (a) CREATE TABLE m1 PARTITION OF m DEFAULT PARTITION BY LIST (a) CREATE TABLE m11 PARTITION OF m1 FOR VALUES IN (1, 2) CREATE TABLE e.child (a int DEFAULT nextval('s') CONSTRAINT late REFERENCES m DEFERRABLE, b int) PARTITION BY LIST (b) CREATE TABLE child1 PARTITION OF child DEFAULT CREATE SEQUENCE s
SELECT relname::text, relkind::text FROM pg_class WHERE relnamespace = 'e'::regnamespace
INSERT INTO e.m VALUES (1), (2)
INSERT INTO e.m VALUES (1)
INSERT INTO e.child (b) VALUES (1), (2)
INSERT INTO e.child (b) VALUES (3)
SELECT * FROM e.v
SELECT count(*) FROM e.m
CREATE SCHEMA f CREATE TABLE e.t (a int)
CREATE SCHEMA f CREATE INDEX ON m (n)
CREATE SCHEMA f CREATE TEMP TABLE t (a int)
CREATE SCHEMA f CREATE DOMAIN d AS int
CREATE SCHEMA IF NOT EXISTS f CREATE TABLE t (a int)
CREATE SCHEMA f CREATE TABLE t (a int CONSTRAINT late REFERENCES e.m) CREATE TABLE k (a int, UNIQUE (a) DEFERRABLE) PARTITION BY LIST (a) CREATE TABLE k1 PARTITION OF k DEFAULT
SET CONSTRAINTS late DEFERRED
BEGIN
SET CONSTRAINTS e.late, f.k_a_key DEFERRED
INSERT INTO e.child VALUES (9, 9)
INSERT INTO f.k VALUES (1), (1)
SET CONSTRAINTS f.late DEFERRED
ROLLBACK
CREATE TABLE f.target (a int PRIMARY KEY)
CREATE TABLE f.source (a int REFERENCES f.target) PARTITION BY LIST (a)
ALTER TABLE f.source ATTACH PARTITION f.target DEFAULT
CREATE TABLE f.sized (a int PRIMARY KEY, b text UNIQUE)
SELECT reltuples FROM pg_class WHERE oid = 'f.sized'::regclass
INSERT INTO f.sized SELECT i, repeat(md5(i::text), 3) FROM generate_series(1, 1500) i
ANALYZE f.sized
SELECT reltuples FROM pg_class WHERE oid = 'f.sized'::regclass
SELECT pg_table_size('f.sized') BETWEEN 100000 AND 400000, pg_relation_size('f.sized_b_key') BETWEEN 100000 AND 400000, pg_total_relation_size('f.sized') = pg_table_size('f.sized') + pg_indexes_size('f.sized'), pg_indexes_size('f.sized_b_key'), pg_table_size('e.v'), pg_table_size('e.m'), pg_table_size(4000000::regclass)
DROP SCHEMA e, f CASCADE
CREATE TABLE listed (a int PRIMARY KEY, b int, CONSTRAINT z CHECK (a > 0), CONSTRAINT y CHECK (b > 0)) PARTITION BY RANGE (a)
CREATE TABLE listed_1 PARTITION OF listed DEFAULT
CREATE INDEX sums ON listed ((a + b), abs(a), (b IS NULL), (- b), ((a * 2))) WHERE (b > 0)
CREATE INDEX lonely ON ONLY listed (b)
SELECT pg_get_indexdef('sums'::regclass)
SELECT relname, relhassubclass FROM pg_class WHERE relname IN ('sums', 'lonely')
SELECT conname, connoinherit FROM pg_constraint WHERE conrelid = 'listed_1'::regclass
SELECT array_agg(conname ORDER BY oid) FROM pg_constraint WHERE conrelid = 'listed'::regclass AND contype = 'c'
DROP INDEX CONCURRENTLY sums
CREATE TABLE plain (a int)
CREATE INDEX plain_1 ON plain (a)
CREATE INDEX plain_2 ON plain (a)
DROP INDEX CONCURRENTLY plain_1, plain_2
DROP INDEX CONCURRENTLY plain_1 CASCADE
DROP INDEX CONCURRENTLY plain_1
CREATE TABLE summed (a int, b int) PARTITION BY RANGE ((a + b))
SELECT pg_get_partkeydef('summed'::regclass)
DROP TABLE listed, plain, summed
