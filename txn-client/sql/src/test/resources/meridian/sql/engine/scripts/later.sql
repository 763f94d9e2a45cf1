-- What PostgreSQL 16 to 18 have added, judged by release 18. Rows are compared in sorted order.
SELECT 1_000, 1_000_000_000_000, 1_0.5_0, .5_5, 1e1_0, 0x1F, 0X_ff_FF, 0o17, 0b1010_0101, -0x8000_0000, 0x8000_0000, 0xFFFF_FFFF_FFFF_FFFF, 0x1e+1
SELECT 1_
SELECT 1__0
SELECT 1._5
SELECT 1_.5
SELECT 0x
SELECT 0x1g
SELECT 0b12
SELECT 0o8
SELECT 0x1_
SELECT '1.234'::numeric(0x5, 0b10), 'abc'::varchar(1_0) ORDER BY 0x1 LIMIT 1_0
DO $$ DECLARE n int := 0; BEGIN FOR i IN 1_0..1_2 LOOP n := n + i; END LOOP; IF n <> 33 THEN RAISE 'wrong'; END IF; END $$
CREATE TABLE t (id int PRIMARY KEY, a int, b varchar(5) DEFAULT 'x', c numeric(5,2) GENERATED ALWAYS AS (a * 1.5) STORED, CHECK (id < 1_000))
CREATE TABLE s (id int, v text)
INSERT INTO t (id, a) VALUES (1, 10), (2, 20), (3, NULL)
INSERT INTO s VALUES (2, 'two'), (4, 'four'), (NULL, 'none')
SELECT * FROM (SELECT 1 AS x), (SELECT 2 AS y), (VALUES (3, 4))
SELECT count(*) FROM (SELECT DISTINCT b FROM t)
SELECT * FROM t LEFT JOIN (SELECT id, 5 AS k FROM s) USING (id)
SELECT id, twice FROM t, LATERAL (SELECT 2 * t.a AS twice)
SELECT x FROM (SELECT 1 AS x), (SELECT 2 AS x)
SELECT unnamed_subquery.x FROM (SELECT 1 AS x)
SELECT * FROM (SELECT 1) (a)
SELECT t.id, n FROM t, (SELECT count(*) AS n FROM s) FOR UPDATE OF t
CREATE VIEW unnamed AS SELECT x, y FROM (SELECT a AS x FROM t), (SELECT 1_0 AS y)
SELECT * FROM unnamed
SELECT pg_get_viewdef('unnamed') ~ 'unnamed_subquery,.*10 AS y\) unnamed_subquery_1'
UPDATE t SET a = a + n FROM (SELECT 1 AS n) WHERE id = 1 RETURNING *
UPDATE t SET a = a + 1 RETURNING old.a, new.a, a, old.c, new.b, old, new
UPDATE t SET id = id + 10 WHERE id = 3 RETURNING old.*, new.*, *
INSERT INTO t VALUES (5, 50) RETURNING old.*, new.*, old, old IS NULL, old.tableoid IS NULL
DELETE FROM t WHERE id = 5 RETURNING old.*, new.*, new, *
INSERT INTO t VALUES (1, 7), (6, 60) ON CONFLICT (id) DO UPDATE SET a = excluded.a RETURNING id, old.a, new.a, old.id IS NULL AS inserted
INSERT INTO t VALUES (1, 7) ON CONFLICT DO NOTHING RETURNING old.a
UPDATE t SET a = 1 FROM s WHERE s.id = t.id RETURNING WITH (OLD AS o, NEW AS n) o.a, n.a, s.v, (SELECT o.a + count(*) FROM s)
UPDATE t SET a = 2 WHERE id = 2 RETURNING WITH (OLD AS new) new.a
UPDATE t SET a = 3 WHERE id = 2 RETURNING WITH (NEW AS old) old.a
UPDATE t SET a = 2 RETURNING WITH (OLD AS o) old.a
UPDATE t SET a = 2 RETURNING WITH (OLD AS t) *
UPDATE t SET a = 2 RETURNING WITH (OLD AS o, NEW AS o) *
UPDATE t SET a = 2 RETURNING WITH (OLD AS o, OLD AS p) *
UPDATE t SET a = old.a
UPDATE t SET a = 2 RETURNING sum(old.a)
UPDATE t SET a = 2 RETURNING (SELECT sum(old.a))
WITH changed AS (UPDATE t SET a = a * 2 RETURNING new.a - old.a AS gain) SELECT sum(gain) FROM changed
CREATE VIEW shown AS SELECT id, a, coalesce(a, -1) AS filled FROM t
INSERT INTO shown VALUES (7) RETURNING old.filled, new.filled, old::text, new::text
CREATE TABLE p (k int, v text) PARTITION BY LIST (k)
CREATE TABLE p1 (v text, k int)
ALTER TABLE p ATTACH PARTITION p1 FOR VALUES IN (1)
CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2)
INSERT INTO p VALUES (1, 'a') RETURNING old.*, new.*, old.tableoid::regclass, new.tableoid::regclass
UPDATE p SET k = 2, v = 'b' RETURNING old.*, new.*, old.tableoid::regclass, new.tableoid::regclass
CREATE FUNCTION raised() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN new.v := upper(new.v); RETURN new; END $$
CREATE TRIGGER raised BEFORE UPDATE ON p FOR EACH ROW EXECUTE FUNCTION raised()
UPDATE p SET v = 'c' RETURNING old.v, new.v
BEGIN
MERGE INTO t USING s ON s.id = t.id WHEN MATCHED THEN UPDATE SET b = s.v WHEN NOT MATCHED BY TARGET AND s.id > 0 THEN INSERT VALUES (s.id, 0) WHEN NOT MATCHED BY SOURCE AND t.id > 6 THEN DELETE WHEN NOT MATCHED BY SOURCE THEN UPDATE SET a = -a RETURNING merge_action(), *, old.a, new.a, (SELECT merge_action())
SELECT * FROM t
ROLLBACK
BEGIN
MERGE INTO t USING (VALUES (1), (99)) v(k) ON k = id WHEN NOT MATCHED BY SOURCE THEN DELETE RETURNING k, id
MERGE INTO t USING (SELECT 1 AS k WHERE false) ON k = id WHEN MATCHED THEN DELETE WHEN NOT MATCHED BY SOURCE THEN UPDATE SET a = 0 RETURNING k, t.*
MERGE INTO t USING (SELECT 8 AS k) ON k = id WHEN NOT MATCHED THEN INSERT VALUES (k) WHEN NOT MATCHED BY SOURCE THEN DO NOTHING
MERGE INTO t USING (SELECT 8 AS k) ON k = id AND a IS NULL WHEN MATCHED THEN UPDATE SET a = k WHEN NOT MATCHED THEN DO NOTHING WHEN NOT MATCHED BY SOURCE THEN UPDATE SET a = 5 RETURNING id, k, a
SELECT * FROM t
ROLLBACK
MERGE INTO p USING (VALUES (1, 'n')) v(k, v) ON v.k = p.k WHEN NOT MATCHED THEN INSERT VALUES (v.k, v.v) WHEN NOT MATCHED BY SOURCE THEN DELETE RETURNING merge_action(), p.*
MERGE INTO t USING s ON s.id = t.id WHEN NOT MATCHED BY SOURCE THEN UPDATE SET b = s.v
MERGE INTO t USING s ON s.id = t.id WHEN NOT MATCHED BY SOURCE THEN INSERT VALUES (1)
MERGE INTO t USING s ON s.id = t.id WHEN NOT MATCHED BY SOURCE THEN DELETE WHEN NOT MATCHED BY SOURCE THEN DO NOTHING
MERGE INTO t USING s ON s.id = t.id WHEN MATCHED THEN DELETE RETURNING id
MERGE INTO t USING (VALUES (30)) s (k) ON id = k WHEN MATCHED THEN DELETE RETURNING *
CREATE FUNCTION merged() RETURNS text LANGUAGE plpgsql AS $$ DECLARE done text; BEGIN MERGE INTO t USING (SELECT 1 AS k) ON k = id WHEN MATCHED THEN UPDATE SET a = 9 RETURNING merge_action() INTO done; RETURN done; END $$
SELECT merged()
SELECT b, any_value(b), any_value(a) FILTER (WHERE id = 1), any_value(NULL::int), any_value(id ORDER BY id DESC), any_value('x') FROM t GROUP BY b
SELECT id, any_value(a) OVER (ORDER BY id DESC) FROM t
CREATE TABLE u (id uuid PRIMARY KEY DEFAULT uuidv7(), n int, made timestamptz GENERATED ALWAYS AS (uuid_extract_timestamp(id)) STORED)
INSERT INTO u (n) SELECT generate_series(1, 500)
SELECT bool_and(n = place), bool_and(uuid_extract_version(id) = 7), bool_and(made BETWEEN now() - interval '5 min' AND now() + interval '1 min') FROM (SELECT *, row_number() OVER (ORDER BY id) AS place FROM u)
SELECT column_default FROM information_schema.columns WHERE table_name = 'u'
SELECT uuid_extract_version(uuidv4()), round(extract(epoch FROM uuid_extract_timestamp(uuidv7(shift => '-48 hours')) - now()) / 3600)
SELECT uuidv7('-100 years')
SELECT uuidv7('10000 years')
SELECT uuid_extract_timestamp('c232ab00-9414-11ec-b3c8-9f6bdeced846'), uuid_extract_timestamp('017f22e2-79b0-7cc3-98c4-dc0c0c07398f'), uuid_extract_timestamp('00000007-0000-1000-8000-000000000000'), uuid_extract_version('11111111-1111-1111-1111-111111111111')
SELECT DISTINCT random(1, 3), random(5::bigint, 5) FROM generate_series(1, 500)
SELECT DISTINCT random(min => -0.1, max => 0.10) FROM generate_series(1, 2000)
SELECT random(2, 1)
SELECT random('NaN'::numeric, 1)
SELECT random_normal(5, 0), round(avg(random_normal()))::int, round(stddev(random_normal(stddev => 3))) FROM generate_series(1, 5000)
SELECT array_sort(array_shuffle('[0:3]={3,NULL,1,2}'::int[])), array_dims(array_sample('[2:4][5:6]={{1,2},{3,4},{5,6}}'::int[], 2)), array_sample('{1}'::int[], 0)
SELECT array_sample('{1}'::int[], 2)
SELECT array_sort('{{2,1},{NULL,1},{1,NULL},{1,5}}'::int[], true, false), array_sort('{b,NULL,a}'::text[], false, true), array_reverse('[0:1][1:2]={{1,2},{3,4}}'::int[])
SELECT array_sort(ARRAY['1', '2']::json[])
SET TIME ZONE 'Asia/Tokyo'
SELECT timestamptz '2024-01-01 00:00+00' AT LOCAL, timestamp '2024-01-01 00:00' AT LOCAL, timetz '01:00+00' AT LOCAL
SET TIME ZONE 'UTC'
CREATE DOMAIN divisor AS int CHECK (10 / VALUE > 0)
CREATE TYPE grade AS ENUM ('ok')
SELECT x, pg_input_is_valid(x, 'integer'), pg_input_is_valid(x, 'numeric(3,1)'), pg_input_is_valid(x, 'varchar(2)'), pg_input_is_valid(x, 'date'), pg_input_is_valid(x, 'jsonb'), pg_input_is_valid(x, 'int[]'), pg_input_is_valid(x, 'divisor'), pg_input_is_valid(x, 'grade'), pg_input_is_valid(x, 'uuid') FROM unnest(ARRAY['1', '-1', '420', '42000000000', '2024-02-30', '2024-02-29', '{1}', '{}', 'ok', '', NULL]) x
SELECT pg_input_is_valid('0', 'divisor')
SELECT pg_input_is_valid('0', 'nothing')
SELECT x, x IS JSON, x IS NOT JSON VALUE, x IS JSON SCALAR, x IS JSON ARRAY, x IS JSON OBJECT WITHOUT UNIQUE KEYS, x IS JSON WITH UNIQUE, convert_to(x, 'UTF8') IS JSON FROM unnest(ARRAY['1', ' null ', '"a"', 'a', '', '[1,]', '[{"a":1,"a":2}]', '{"a":{"a":1},"b":[{"a":2},{"a":3}]}', '{"a":1,"\u0061":2}', '"\u0000"', '"\ud800"', '1e999999', '{} {}', '01', NULL]) x
SELECT '{"a":1,"a":2}'::json IS JSON WITH UNIQUE KEYS, '{"a":1,"a":2}'::jsonb IS JSON OBJECT WITH UNIQUE KEYS, NULL IS JSON, '1'::char(3) IS JSON, NOT '1' IS JSON
SELECT 1 IS JSON
SELECT '\xff'::bytea IS JSON
CREATE TABLE j (doc text CHECK (doc IS JSON OBJECT), other text CHECK (other IS NOT JSON WITH UNIQUE), n int, built jsonb GENERATED ALWAYS AS (JSON_OBJECT('n' VALUE n, 'k': 'v' RETURNING jsonb)) STORED)
INSERT INTO j VALUES ('{}', 'x', 1) RETURNING built
INSERT INTO j VALUES ('[]')
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'j'::regclass
CREATE INDEX ON j ((JSON_ARRAY(n RETURNING text)))
CREATE INDEX ON u ((JSON_ARRAY(made RETURNING text)))
SELECT JSON_OBJECT(), JSON_ARRAY(), JSON_OBJECT(RETURNING jsonb), JSON_ARRAY(RETURNING text)
SELECT JSON_OBJECT('id': id, 'a' VALUE a, b: ARRAY[1], (id + 1) VALUE t, 'j': '{"x":1}', 'f': '{"x":1}' FORMAT JSON), JSON_OBJECT('a': a ABSENT ON NULL RETURNING jsonb) FROM t
SELECT JSON_OBJECT('a': '1'::jsonb), JSON_OBJECT('b': 1, 'a': '1'::jsonb RETURNING text), JSON_OBJECT('a': JSON_OBJECT('b': JSON_ARRAY(1))), JSON_OBJECT('a': 1, 'a': 2), JSON_OBJECT('a': 1 RETURNING varchar(20))
SELECT JSON_OBJECT('a': 1 RETURNING varchar(2))
SELECT JSON_OBJECT('a': 1, 'a': NULL ABSENT ON NULL WITH UNIQUE KEYS)
SELECT JSON_OBJECT('a': 1, 'a': NULL ABSENT ON NULL WITH UNIQUE RETURNING jsonb)
SELECT JSON_OBJECT(NULL: 1)
SELECT JSON_OBJECT(NULL: NULL ABSENT ON NULL)
SELECT JSON_OBJECT(NULL: 1 RETURNING jsonb)
SELECT JSON_OBJECT(ARRAY[1]: 1)
SELECT JSON_OBJECT('a' || 'b' VALUE 1)
SELECT JSON_OBJECT('a': 1, 'b')
SELECT JSON_OBJECT('a': 1 FORMAT JSON)
SELECT JSON_OBJECT('a': 'x' FORMAT JSON)
SELECT JSON_OBJECT('a': 1) OVER ()
SELECT JSON_ARRAY(1, NULL, 'a', true), JSON_ARRAY(NULL NULL ON NULL), JSON_ARRAY(NULL), JSON_ARRAY('[1]' FORMAT JSON, '2'::jsonb), JSON_ARRAY(1, '[1]' FORMAT JSON RETURNING jsonb), JSON_ARRAY(date '2024-01-02', ROW(1, 'a'))
SELECT JSON_ARRAY(1 WITH UNIQUE)
SELECT JSON_ARRAY(b), count(*) FROM t GROUP BY b
SELECT JSON_ARRAY(a + 1 RETURNING jsonb), count(*) FROM t GROUP BY JSON_ARRAY(a + 1 RETURNING jsonb)
SELECT JSON_ARRAYAGG(a ORDER BY id), JSON_ARRAYAGG(a ORDER BY id DESC NULL ON NULL RETURNING jsonb), JSON_ARRAYAGG(t ORDER BY id), JSON_ARRAYAGG(a) FILTER (WHERE a IS NULL), JSON_ARRAYAGG(a) FILTER (WHERE false), JSON_ARRAYAGG(a::text FORMAT JSON ORDER BY id RETURNING text) FROM t
SELECT JSON_OBJECTAGG(id: a RETURNING jsonb), JSON_OBJECTAGG(id VALUE a ABSENT ON NULL) FILTER (WHERE id = 1), JSON_OBJECTAGG(id: a ABSENT ON NULL) FILTER (WHERE a IS NULL), JSON_OBJECTAGG(id: to_jsonb(a) WITH UNIQUE KEYS) FROM t
SELECT id, JSON_ARRAYAGG(id) OVER (ORDER BY id), JSON_OBJECTAGG(id: b) OVER (ORDER BY id) FROM t
SELECT JSON_OBJECTAGG(b: a WITH UNIQUE) FROM t
CREATE VIEW built AS SELECT JSON_OBJECT('b' VALUE b, 'all': JSON_ARRAYAGG(id ORDER BY id), 'x': JSON_ARRAY('x')) FROM t GROUP BY b
SELECT * FROM built
SELECT pg_get_viewdef('built') ~* 'json_arrayagg'
