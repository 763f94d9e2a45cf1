-- Queries over tables whose answers PostgreSQL's regression tests pin down.
CREATE TABLE a (i int, t text, g int GENERATED ALWAYS AS (i + 1) STORED)
CREATE TABLE b (i int, k int)
INSERT INTO a VALUES (0, 'zero'), (1, 'one')
INSERT INTO b VALUES (1, 10), (2, 20)
SELECT x.*, x, row_to_json(x.*), * FROM a FULL JOIN b USING (i) AS x ORDER BY 1
SELECT x.t FROM a JOIN b USING (i) AS x
SELECT * FROM a JOIN b USING (i) AS a
SELECT y.i FROM (a JOIN b USING (i) AS x) y
SELECT p.i FROM a* p ORDER BY 1
SELECT 1 FROM a WHERE 1 / i = 1 HAVING 1 < 2
SELECT i FROM a ORDER BY i FETCH FIRST 1 ROW WITH TIES FOR UPDATE SKIP LOCKED
SELECT E'\U002FFFFF'
SELECT width_bucket(n, ARRAY[1, 3, 5.5]) FROM generate_series(0, 6) n
SELECT jsonb_delete('{"a":1}', 'a'), jsonb_delete('[1,2]', 0), jsonb_concat('[1]', '2')
SELECT (SELECT max(min(a.i)) FROM b) FROM a
SELECT (SELECT max(k + min(a.i)) FROM b) FROM a
CREATE MATERIALIZED VIEW m AS SELECT 1 AS i
MERGE INTO m USING b ON m.i = b.i WHEN MATCHED THEN DELETE
SELECT ctid
refused: SELECT ctid FROM a
refused: SELECT a.xmin IS NULL FROM a
refused: SELECT 1::information_schema.cardinal_number
refused: SELECT NULL::pg_class
refused: SELECT ARRAY['1 2'::int2vector]
refused: SELECT ARRAY(SELECT '1 2'::oidvector)
refused: SELECT i AS x, i AS y FROM a GROUP BY x, ROLLUP (y)
refused: WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL
  (WITH z AS (SELECT * FROM r) SELECT z.n + y.n FROM z, z y WHERE z.n < 4)) SELECT * FROM r
