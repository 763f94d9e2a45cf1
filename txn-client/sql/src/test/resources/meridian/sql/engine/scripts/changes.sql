-- One statement a line. Rows are compared in sorted order.
CREATE TABLE t (id int PRIMARY KEY, a int UNIQUE, b varchar(5) NOT NULL DEFAULT 'x', c numeric(5,2) CHECK (c > 0))
CREATE TABLE u (id int, v text)
INSERT INTO t VALUES (1, 1, 'a', 1.005), (2, 2, DEFAULT, NULL) RETURNING *
INSERT INTO t (id) VALUES (3) RETURNING t, t.*, id + 1, 'k', b AS name
INSERT INTO t VALUES (4)
INSERT INTO t VALUES (1)
INSERT INTO t VALUES (5, 1)
INSERT INTO t VALUES (5, 5, NULL)
INSERT INTO t VALUES (5, 5, 'toolong')
INSERT INTO t VALUES (5, 5, 'a', 0)
INSERT INTO t VALUES (5, 5, 'a', 1, 1)
INSERT INTO t (id, a) VALUES (5)
INSERT INTO t (id, id) VALUES (5, 5)
INSERT INTO t (nope) VALUES (5)
INSERT INTO t VALUES (5), (6, 6)
INSERT INTO t VALUES (true)
INSERT INTO t VALUES ('x')
INSERT INTO t VALUES (count(*))
INSERT INTO t VALUES (id)
INSERT INTO t VALUES (5) RETURNING count(*)
INSERT INTO t VALUES (5) RETURNING row_number() OVER ()
INSERT INTO t DEFAULT VALUES
INSERT INTO t (id) DEFAULT VALUES
INSERT INTO t () VALUES (5)
INSERT INTO nope VALUES (1)
INSERT INTO u DEFAULT VALUES
INSERT INTO u SELECT '7', 8 RETURNING *
INSERT INTO u SELECT id, b FROM t ORDER BY id LIMIT 2
INSERT INTO u SELECT * FROM u
INSERT INTO u VALUES (1, 'a'), (2, 'b') LIMIT 1
INSERT INTO u (VALUES (9, 'p'))
INSERT INTO u AS x VALUES ((SELECT count(*) FROM u), 'n') RETURNING x.id, (SELECT count(*) FROM u)
INSERT INTO u SELECT DEFAULT
INSERT INTO u SET id = 1
SELECT * FROM u
UPDATE t SET a = a + 10, b = b || id RETURNING *
UPDATE t SET id = id + 100 WHERE id > 2 RETURNING id
UPDATE t SET id = 2 WHERE id = 1
UPDATE t SET a = 1, a = 2
UPDATE t SET t.a = 1
UPDATE t SET nope = 1
UPDATE t SET a = max(a)
UPDATE t SET b = DEFAULT, c = DEFAULT WHERE id = 1 RETURNING *
UPDATE t SET (a, b) = (50, DEFAULT) WHERE id = 2 RETURNING *
UPDATE t SET (a, b) = ROW (51, 'r') WHERE id = 2 RETURNING *
UPDATE t SET (a, b) = (1, 2, 3)
UPDATE t SET (a, c) = (SELECT max(id) + t.id, 3 FROM u) WHERE id < 3 RETURNING *
UPDATE t SET (a, c) = (SELECT id, 3 FROM u WHERE false) WHERE id = 1 RETURNING *
UPDATE t SET (a, c) = (SELECT id, 3 FROM u)
UPDATE t SET (a, c) = (SELECT 1)
UPDATE t x SET c = 9 WHERE t.id = 1
UPDATE t AS x SET c = (SELECT sum(c) FROM t) RETURNING x.*
UPDATE ONLY t SET b = u.v FROM u WHERE u.id = t.id RETURNING t.id, u.v, u
UPDATE t SET c = 1 FROM u WHERE u.id = t.id RETURNING *
UPDATE t SET c = 1 FROM t
UPDATE t SET c = 1 FROM u WHERE id = 1
UPDATE t SET c = 1 LIMIT 1
UPDATE u SET id = id + 1
DELETE FROM u USING t WHERE u.id = t.id RETURNING u.*, t.a
DELETE FROM u WHERE id > (SELECT avg(id) FROM u) RETURNING v
DELETE u
DELETE FROM u x WHERE x.v IS NULL
SELECT * FROM t
INSERT INTO t VALUES (1), (7), (7) ON CONFLICT DO NOTHING RETURNING id
INSERT INTO t VALUES (1, 99) ON CONFLICT (id) DO UPDATE SET a = excluded.a + coalesce(t.a, 0) RETURNING *
INSERT INTO t VALUES (8, 99) ON CONFLICT (id) DO NOTHING
INSERT INTO t VALUES (8, 99) ON CONFLICT (a) DO UPDATE SET id = excluded.id RETURNING *
INSERT INTO t VALUES (8), (8) ON CONFLICT (id) DO UPDATE SET b = 'z'
INSERT INTO t VALUES (9), (9) ON CONFLICT (id) DO UPDATE SET b = 'z'
INSERT INTO t VALUES (8), (8) ON CONFLICT (id) DO UPDATE SET b = 'z' WHERE false
INSERT INTO t VALUES (8) ON CONFLICT (id) DO UPDATE SET a = a + 1
INSERT INTO t VALUES (8) ON CONFLICT (b) DO NOTHING
INSERT INTO t VALUES (8) ON CONFLICT (nope) DO NOTHING
INSERT INTO t VALUES (8) ON CONFLICT DO UPDATE SET a = 1
INSERT INTO t VALUES (8, 1, NULL) ON CONFLICT DO NOTHING
INSERT INTO t VALUES (8) ON CONFLICT ON CONSTRAINT t_pkey DO UPDATE SET b = (SELECT max(v) FROM u WHERE u.id < excluded.id) RETURNING b
INSERT INTO t VALUES (8) ON CONFLICT ON CONSTRAINT t_c_check DO NOTHING
INSERT INTO t VALUES (8) ON CONFLICT ON CONSTRAINT nope DO NOTHING
INSERT INTO t VALUES (8) ON CONFLICT (id) DO UPDATE SET b = 'e' RETURNING excluded.id
CREATE TABLE mail (address varchar(20), live boolean, n int DEFAULT 0)
CREATE UNIQUE INDEX ON mail (lower(address)) WHERE live
INSERT INTO mail VALUES ('A', true), ('a', false), ('a', NULL)
INSERT INTO mail VALUES ('a', true)
INSERT INTO mail VALUES ('a', true) ON CONFLICT (lower(address)) DO NOTHING
INSERT INTO mail VALUES ('a', true), ('b', true) ON CONFLICT (lower(address)) WHERE live DO UPDATE SET n = mail.n + 1 RETURNING *
UPDATE mail SET live = true WHERE live IS NULL
UPDATE mail SET live = false WHERE address = 'A'
UPDATE mail SET live = true WHERE live IS NULL
SELECT * FROM mail WHERE lower(address) = 'a' AND live
SELECT * FROM mail WHERE lower(address) = 'a'
MERGE INTO t USING (VALUES (2, 5), (7, -1), (8, 0), (20, 4), (21, 0)) s (k, n) ON id = k WHEN MATCHED AND n < 0 THEN DELETE WHEN MATCHED AND n = 0 THEN DO NOTHING WHEN MATCHED THEN UPDATE SET c = 10 / n WHEN NOT MATCHED AND n > 0 THEN INSERT (id, c) VALUES (k, 8 / n)
MERGE INTO t USING (VALUES (2), (2)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET c = 1
MERGE INTO t USING (VALUES (30), (30)) s (k) ON id = k WHEN NOT MATCHED THEN INSERT VALUES (k)
MERGE INTO t USING (VALUES (30)) s (k) ON id = k WHEN NOT MATCHED THEN INSERT VALUES (t.id)
MERGE INTO t USING (VALUES (30)) s (k) ON id = k WHEN MATCHED THEN DELETE WHEN MATCHED THEN DO NOTHING
MERGE INTO t USING (VALUES (30)) s (k) ON id = k WHEN NOT MATCHED THEN DELETE
MERGE INTO t USING t ON true WHEN MATCHED THEN DELETE
WITH s AS (SELECT 40 AS k) MERGE INTO u x USING s ON x.id = s.k WHEN NOT MATCHED THEN INSERT DEFAULT VALUES
SELECT * FROM t
WITH moved AS (DELETE FROM t WHERE id > 100 RETURNING id, b) INSERT INTO u SELECT * FROM moved RETURNING *
WITH x AS (INSERT INTO u VALUES (500) RETURNING id) SELECT id, (SELECT count(*) FROM u WHERE id = 500) FROM x
WITH x AS (UPDATE u SET v = 'w' RETURNING id) SELECT 1 FROM x LIMIT 1
WITH x AS (DELETE FROM u WHERE id = 500) SELECT count(*) FROM u
WITH x AS (DELETE FROM u) SELECT * FROM x
WITH x AS (DELETE FROM t WHERE id = 2) INSERT INTO t VALUES (2)
WITH x AS (UPDATE t SET b = 'one' WHERE id = 2 RETURNING id) UPDATE t SET b = 'two' WHERE id IN (SELECT id FROM x)
WITH a AS (INSERT INTO u VALUES (600) RETURNING id), b AS (INSERT INTO u SELECT id + 1 FROM a RETURNING id) SELECT * FROM a, b, b AS c
WITH RECURSIVE x AS (DELETE FROM u WHERE id IN (SELECT id FROM x) RETURNING id) SELECT 1
WITH t AS (SELECT 77 AS id) INSERT INTO t SELECT id FROM t
SELECT * FROM t
SELECT * FROM u
CREATE TABLE g (id int GENERATED ALWAYS AS IDENTITY, d int GENERATED BY DEFAULT AS IDENTITY, s serial, x int, y int GENERATED ALWAYS AS (x * 2) STORED CHECK (y < 100))
INSERT INTO g (x) VALUES (1), (2) RETURNING *
INSERT INTO g (id) VALUES (9)
INSERT INTO g (id, d, y) VALUES (DEFAULT, 50, DEFAULT) RETURNING *
INSERT INTO g (id) OVERRIDING SYSTEM VALUE VALUES (9) RETURNING *
INSERT INTO g (id, d) OVERRIDING USER VALUE VALUES (9, 9) RETURNING *
INSERT INTO g (y) VALUES (1)
UPDATE g SET y = 1
UPDATE g SET id = 1
UPDATE g SET id = DEFAULT, x = 7 WHERE x = 1 RETURNING *
UPDATE g SET x = 50 WHERE x = 2
SELECT currval('g_s_seq'), lastval(), setval('g_s_seq', 100), nextval('g_s_seq')
CREATE SEQUENCE small MAXVALUE 2
SELECT currval('small')
SELECT nextval('small') FROM generate_series(1, 2)
SELECT nextval('small')
SELECT setval('small', 3)
SELECT setval('small', 1, false), nextval('small')
CREATE DOMAIN required AS int NOT NULL
CREATE TABLE d (a int, r required)
INSERT INTO d (a) VALUES (1)
CREATE TABLE n (k numeric(4,1) PRIMARY KEY, c char(3) UNIQUE)
INSERT INTO n VALUES (1, 'a'), (1.1, 'b'), (-1, 'c'), (999.9, NULL)
SELECT * FROM n WHERE k IN (1.04, 1.0, 1.14, 1e9, 'NaN')
SELECT * FROM n WHERE k > 1.04 AND k < 1e9
SELECT * FROM n WHERE k > 0.96 AND k < 1.14
SELECT * FROM n WHERE k < 'NaN' AND k >= -1e9
SELECT * FROM n WHERE c < 'c  '
SELECT * FROM n WHERE c = 'a      ' OR c = repeat('a', 5000)::bpchar
SELECT * FROM n WHERE c < repeat('b', 5000)::bpchar
SELECT id FROM t WHERE id = 2 FOR UPDATE
SELECT t.id FROM t LEFT JOIN u ON u.id = t.id ORDER BY 1 LIMIT 2 FOR UPDATE OF t SKIP LOCKED
SELECT id FROM (SELECT * FROM t) s FOR SHARE NOWAIT
SELECT id FROM t FOR UPDATE OF nope
CREATE TABLE own (id serial PRIMARY KEY, root bigint, next bigint DEFAULT nextval('own_id_seq'))
INSERT INTO own (root) VALUES (currval('own_id_seq')) RETURNING *
INSERT INTO own (root) VALUES (lastval()) RETURNING *
INSERT INTO own (root) VALUES (nextval('own_id_seq')) RETURNING *
INSERT INTO own (root) VALUES (currval('own_id_seq')), (currval('own_id_seq')), (0) RETURNING *
INSERT INTO own (next, root) VALUES (DEFAULT, nextval('own_id_seq')), (nextval('own_id_seq'), nextval('own_id_seq')) RETURNING *
INSERT INTO own (root) SELECT currval('own_id_seq') RETURNING *
MERGE INTO own USING (VALUES (0), (-1)) v (n) ON id = n WHEN NOT MATCHED THEN INSERT (root) VALUES (currval('own_id_seq'))
SELECT * FROM own
CREATE FUNCTION own_id() RETURNS bigint LANGUAGE sql STABLE AS $$ SELECT currval('own_id_seq') $$
INSERT INTO own (root) VALUES (own_id()) RETURNING *
INSERT INTO own (root) SELECT currval('own_id_seq') FROM generate_series(1, 3) RETURNING *
INSERT INTO own (root) SELECT nextval('own_id_seq') FROM generate_series(1, 3) WHERE lastval() > 0 RETURNING *
INSERT INTO own (root) VALUES (own_id()), (own_id()) RETURNING *
SELECT n, currval('own_id_seq') FROM (SELECT nextval('own_id_seq') AS n FROM generate_series(1, 3)) s
WITH s AS (SELECT nextval('own_id_seq') AS n FROM generate_series(1, 3)) SELECT n, lastval() FROM s
SELECT n FROM (SELECT nextval('own_id_seq') AS n FROM generate_series(1, 3)) s WHERE n = currval('own_id_seq')
CREATE VIEW own_reversed AS SELECT root, id FROM own
INSERT INTO own_reversed VALUES (nextval('own_id_seq'), DEFAULT), (nextval('own_id_seq'), DEFAULT) RETURNING *
INSERT INTO own_reversed VALUES (nextval('own_id_seq'), DEFAULT) RETURNING *
CREATE TABLE chosen (i int GENERATED BY DEFAULT AS IDENTITY, d bigint)
INSERT INTO chosen DEFAULT VALUES
INSERT INTO chosen OVERRIDING USER VALUE VALUES (7, lastval()), (8, lastval()) RETURNING *
INSERT INTO chosen VALUES (DEFAULT, lastval()), (DEFAULT, lastval()) RETURNING *
INSERT INTO chosen (i) OVERRIDING USER VALUE VALUES (7), (8) RETURNING *
CREATE TABLE forced (i int GENERATED ALWAYS AS IDENTITY, d bigint)
INSERT INTO forced VALUES (DEFAULT, lastval()) RETURNING *
INSERT INTO forced VALUES (DEFAULT, lastval()), (DEFAULT, lastval()) RETURNING *
INSERT INTO forced OVERRIDING SYSTEM VALUE VALUES (DEFAULT, lastval()), (50, lastval()) RETURNING *
INSERT INTO forced VALUES (DEFAULT, 1), (9, 2)
CREATE TABLE three (n int PRIMARY KEY)
INSERT INTO three VALUES (1), (2), (3)
INSERT INTO chosen (d) SELECT currval('own_id_seq') - x FROM (SELECT nextval('own_id_seq') x, n FROM three) q LEFT JOIN three USING (n) WHERE three.n > 0 OR x > 0 RETURNING d
SELECT y - x FROM (SELECT nextval('own_id_seq') x FROM three) q, LATERAL (SELECT currval('own_id_seq') + x * 0 AS y) l
SELECT array_agg(currval('own_id_seq')), array_agg(x) FROM (SELECT nextval('own_id_seq') x FROM generate_series(1, 3)) q
INSERT INTO own (next) VALUES (1), (2), (3) RETURNING id, own_id()
WITH c AS (INSERT INTO own (next) SELECT n FROM three RETURNING id) INSERT INTO chosen (d) SELECT currval('own_id_seq') FROM c RETURNING d
CREATE SCHEMA "Other"
CREATE FUNCTION "Other"."Last"() RETURNS bigint LANGUAGE plpgsql STABLE AS $$ BEGIN RETURN own_id(); END $$
INSERT INTO own (next) VALUES (1), (2) RETURNING id, "Other"."Last"()
DROP SCHEMA "Other" CASCADE
INSERT INTO forced OVERRIDING USER VALUE VALUES (nextval('own_id_seq'), nextval('own_id_seq')), (DEFAULT, nextval('own_id_seq')), (nextval('own_id_seq'), currval('own_id_seq')) RETURNING *
INSERT INTO own (root) SELECT DISTINCT currval('own_id_seq') FROM generate_series(1, 3000) RETURNING *
INSERT INTO own (root) SELECT currval('own_id_seq') FROM three UNION SELECT currval('own_id_seq') FROM three RETURNING *
INSERT INTO own (root) SELECT row_number() OVER () FROM three WHERE n < currval('chosen_i_seq') RETURNING *
UPDATE own SET next = nextval('own_id_seq'), root = own_id() WHERE id = 1 RETURNING *
INSERT INTO own (root) SELECT n FROM three RETURNING id, own_id()
SELECT count(*) FROM own WHERE id < own_id()
CREATE TABLE stamped (id bigint, seen bigint)
CREATE FUNCTION stamp_row() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.id := nextval('own_id_seq'); RETURN NEW; END $$
CREATE TRIGGER stamp_row BEFORE INSERT ON stamped FOR EACH ROW EXECUTE FUNCTION stamp_row()
INSERT INTO stamped (seen) SELECT currval('own_id_seq') FROM three RETURNING *
INSERT INTO stamped (seen) SELECT own_id() FROM three RETURNING *
