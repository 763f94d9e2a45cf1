-- One statement a line. The condition of each partition must admit exactly its own rows.
CREATE SCHEMA k
CREATE TABLE k.grid AS SELECT nullif(a, 5) AS a, nullif(b, 5) AS b, c FROM generate_series(-1, 5) a, generate_series(-1, 5) b, unnest(ARRAY['x', 'Y', 'it''s', 'z', NULL]) c
CREATE TABLE k.r (LIKE k.grid) PARTITION BY RANGE (a, (b + 1))
CREATE TABLE k.r1 PARTITION OF k.r FOR VALUES FROM (MINVALUE, MINVALUE) TO (-1, 2)
CREATE TABLE k.r2 PARTITION OF k.r FOR VALUES FROM (-1, 2) TO (0, MAXVALUE)
CREATE TABLE k.r3 PARTITION OF k.r FOR VALUES FROM (1, MAXVALUE) TO (3, MINVALUE) PARTITION BY LIST (lower(c))
CREATE TABLE k.r4 PARTITION OF k.r FOR VALUES FROM (4, MINVALUE) TO (MAXVALUE, MAXVALUE) PARTITION BY LIST (c)
CREATE TABLE k.r5 PARTITION OF k.r DEFAULT PARTITION BY RANGE (b)
CREATE TABLE k.r31 PARTITION OF k.r3 FOR VALUES IN ('x', NULL)
CREATE TABLE k.r32 PARTITION OF k.r3 FOR VALUES IN ('y', 'it''s')
CREATE TABLE k.r33 PARTITION OF k.r3 DEFAULT
CREATE TABLE k.r41 PARTITION OF k.r4 FOR VALUES IN (NULL)
CREATE TABLE k.r42 PARTITION OF k.r4 DEFAULT
CREATE TABLE k.r51 PARTITION OF k.r5 FOR VALUES FROM (0) TO (3)
CREATE TABLE k.r52 PARTITION OF k.r5 DEFAULT
INSERT INTO k.r SELECT * FROM k.grid
CREATE FUNCTION k.admitted(part regclass, OUT stored bigint, OUT admitted bigint, OUT unknown bigint, OUT strays bigint) LANGUAGE plpgsql AS $$ BEGIN EXECUTE format('SELECT (SELECT count(*) FROM %1$s), count(*) FILTER (WHERE %2$s), count(*) FILTER (WHERE %2$s IS NULL), (SELECT count(*) FROM %1$s WHERE NOT %2$s) FROM k.grid', part, pg_get_partition_constraintdef(part)) INTO stored, admitted, unknown, strays; END $$
SELECT relname, k.admitted(oid) FROM pg_class WHERE relnamespace = 'k'::regnamespace AND relispartition ORDER BY 1
CREATE TABLE k.l (a int) PARTITION BY LIST (a)
CREATE TABLE k.l1 PARTITION OF k.l DEFAULT
SELECT pg_get_partition_constraintdef('k.l1'::regclass), pg_get_partition_constraintdef('k.l'::regclass), pg_get_partition_constraintdef(0)
CREATE TABLE k.h (a int, "B" text) PARTITION BY HASH (a, "B")
CREATE TABLE k.h1 PARTITION OF k.h FOR VALUES WITH (MODULUS 4, REMAINDER 1)
SELECT replace(pg_get_partition_constraintdef('k.h1'::regclass), 'k.h'::regclass::oid::text, 'parent')
DROP SCHEMA k CASCADE
