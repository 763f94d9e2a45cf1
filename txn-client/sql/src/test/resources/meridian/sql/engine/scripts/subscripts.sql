-- Assignments to subscripts, and the stored shapes of arrays. One statement a line.
CREATE TABLE t (id int PRIMARY KEY, a int[], s varchar(2)[], j jsonb, f float8[])
INSERT INTO t (id, a[2], a[4]) VALUES (1, 20, 40), (2, NULL, 4) RETURNING a
INSERT INTO t (id, a[1:2][1:2], s) SELECT 3, '{1,2,3,4,5}', '[0:0][5:6]={{a,b}}' RETURNING a
INSERT INTO t (id, a[1], a) VALUES (4, 1, '{}')
INSERT INTO t (id, a[1]) VALUES (4, DEFAULT)
INSERT INTO t (id, a[1]) VALUES (4, now())
INSERT INTO t (id, a[:1]) VALUES (4, '{1}')
INSERT INTO t (id, a[0:2147483647]) VALUES (4, '{}')
INSERT INTO t (id, a[1]) VALUES (1, 9) ON CONFLICT (id) DO UPDATE SET a[0] = excluded.a[1] RETURNING a
SELECT * FROM t
UPDATE t SET a[6] = a[2], a[-1] = 1.6 WHERE id = 1 RETURNING a
UPDATE t SET a[:0] = '{7,8}', a[6:7] = ARRAY[1, 2] WHERE id = 1 RETURNING a
UPDATE t SET a[1:2] = NULL, s[1:2] = NULL WHERE id = 1 RETURNING a, s
UPDATE t SET a[2][1] = 0, a[1:1] = '{8,9}' WHERE id = 3 RETURNING a
UPDATE t SET a[:][2:] = '{5,6}' WHERE id = 3 RETURNING a
UPDATE t SET a[3][1] = 0 WHERE id = 3
UPDATE t SET a[1] = 0 WHERE id = 3
UPDATE t SET a[2:1] = '{1}' WHERE id = 1
UPDATE t SET a[1:3] = '{1}' WHERE id = 1
UPDATE t SET a[NULL] = 1 WHERE id = 1
UPDATE t SET a[2147483646] = 1 WHERE id = 1
UPDATE t SET a[1] = 1, a = '{}'
UPDATE t SET s[1] = 'abc' WHERE id = 1
UPDATE t SET id[1] = 1
UPDATE t SET (s[1]) = ROW('a'), (a[1], a[2]) = (SELECT 5, 6) WHERE id = 2 RETURNING a, s
UPDATE t SET (id) = (SELECT 2) WHERE id = 2 RETURNING id
MERGE INTO t USING (VALUES (2), (5)) v(n) ON id = n WHEN MATCHED THEN UPDATE SET a[n] = 0 WHEN NOT MATCHED THEN INSERT (id, a[n]) VALUES (n, 1)
UPDATE t SET j['a'][2]['b'] = '1' WHERE id = 1 RETURNING j
UPDATE t SET j['a'][-1]['c'] = NULL, j['z'] = '"x"' WHERE id = 1 RETURNING j
UPDATE t SET j['a'][-4] = '1' WHERE id = 1
UPDATE t SET j['a']['k'] = '1' WHERE id = 1
UPDATE t SET j['z']['k'] = '1' WHERE id = 1
UPDATE t SET j['a'][0][0] = '1' WHERE id = 1
UPDATE t SET j[NULL] = '1' WHERE id = 1
UPDATE t SET j[1] = 'true' WHERE id = 2 RETURNING j
UPDATE t SET j['1'] = 'true' WHERE id = 3 RETURNING j
UPDATE t SET f = '{-0,0}' WHERE id = 1
SELECT * FROM t
CREATE DOMAIN pair AS int[] CHECK (cardinality(VALUE) = 2)
SELECT ARRAY['{1,2}', '{3,4}'::pair]
CREATE TABLE d (p pair, k int[] UNIQUE, z float8 UNIQUE)
INSERT INTO d (p[1], p[2], k, z) VALUES (1, 2, '{1,2}', '-0'), (3, 4, '{{1,2}}', 1), (5, 6, '[0:1]={1,2}', 2)
UPDATE d SET p[3] = 1
INSERT INTO d (k) VALUES ('{{1,2}}')
INSERT INTO d (z) VALUES (0)
SELECT * FROM d WHERE k = '{{1,2}}'
SELECT z FROM d WHERE z = 0
