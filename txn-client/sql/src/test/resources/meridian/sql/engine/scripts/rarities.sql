-- One statement a line. Rare uses of cursors, routines, storage clauses and partitions.
CREATE TABLE t (id int PRIMARY KEY, n int, body text)
INSERT INTO t VALUES (1, 1, 'a'), (2, 0, 'b'), (3, 1, 'c')
PREPARE zero AS SELECT 1 / 0
EXECUTE zero
DEALLOCATE zero
BEGIN
DECLARE failing CURSOR FOR SELECT 1 / (2 - i) FROM generate_series(1, 3) i
FETCH 1 FROM failing
SAVEPOINT s
FETCH 1 FROM failing
ROLLBACK TO s
FETCH 1 FROM failing
ROLLBACK TO s
CLOSE failing
DECLARE unread CURSOR FOR SELECT id / n FROM t ORDER BY 1
DECLARE locking CURSOR FOR SELECT id, n FROM t ORDER BY id FOR UPDATE
FETCH 1 FROM locking
UPDATE t SET n = 5 WHERE id IN (1, 3)
FETCH 1 FROM locking
COMMIT
DECLARE held CURSOR WITH HOLD FOR SELECT id / n FROM t
CREATE TABLE tree (id int PRIMARY KEY, parent int REFERENCES tree ON DELETE CASCADE, children int)
CREATE FUNCTION uncount() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN UPDATE tree SET children = children - 1 WHERE id = old.parent; RETURN old; END'
CREATE TRIGGER uncount BEFORE DELETE ON tree FOR EACH ROW EXECUTE FUNCTION uncount()
INSERT INTO tree VALUES (1, 2, 0), (2, NULL, 1)
DELETE FROM tree
CREATE PROCEDURE p(a int, OUT b int) LANGUAGE sql AS 'SELECT 1'
CREATE PROCEDURE p(a int, b int) LANGUAGE sql AS 'SELECT 1'
DROP PROCEDURE p(int, int)
DROP PROCEDURE p(IN int, int)
DROP PROCEDURE p(IN int, int)
DROP PROCEDURE p(int, int)
CREATE TABLE u (id int, kept int, unused int, tested int)
CREATE VIEW joined AS SELECT j.kept FROM (t JOIN u USING (id)) j WHERE j.tested > 0
ALTER TABLE u DROP COLUMN kept
ALTER TABLE u DROP COLUMN tested
ALTER TABLE u DROP COLUMN id
ALTER TABLE u DROP COLUMN unused
INSERT INTO u VALUES (1, 7, 1)
TABLE joined
CREATE MATERIALIZED VIEW m AS SELECT id, kept FROM u
CREATE UNIQUE INDEX ON m (id)
INSERT INTO u VALUES (1, 8, 1)
REFRESH MATERIALIZED VIEW CONCURRENTLY m
INSERT INTO u VALUES (1, 8, 1)
REFRESH MATERIALIZED VIEW CONCURRENTLY m
REFRESH MATERIALIZED VIEW m
CREATE TABLE _u (a int)
SELECT typname FROM pg_type WHERE oid IN ('u[]'::regtype, '_u[]'::regtype)
CREATE SEQUENCE small AS smallint MAXVALUE 100
CREATE SEQUENCE large AS bigint MAXVALUE 32767
SELECT sequencename, data_type::text, max_value FROM pg_sequences
ALTER SEQUENCE small MAXVALUE 40000
ALTER SEQUENCE small NO MAXVALUE
ALTER SEQUENCE large AS integer
SELECT sequence_name, data_type, maximum_value, cycle_option FROM information_schema.sequences
CREATE TABLE tuned (a int) WITH (fillfactor = 5)
CREATE TABLE tuned (a int) WITH (fillfactor = 'full')
CREATE TABLE tuned (a int) WITH (fillfactor = 50, fillfactor = 60)
CREATE TABLE tuned (a int) WITH (security_barrier)
CREATE TABLE tuned (a int) PARTITION BY LIST (a) WITH (fillfactor = 50)
CREATE TABLE tuned (a int, b text) WITH (fillfactor = 50.4, toast.vacuum_truncate = off, autovacuum_vacuum_scale_factor = 0.05)
CREATE INDEX ON tuned (a) WITH (autovacuum_enabled = on)
CREATE INDEX ON tuned (a) WITH (fillfactor = '90')
ALTER INDEX tuned_a_idx SET (fastupdate = on)
ALTER INDEX tuned_a_idx SET (deduplicate_items = off)
ALTER TABLE tuned SET (autovacuum_vacuum_cost_limit = 0)
ALTER TABLE tuned RESET (fillfactor, anything)
ALTER TABLE joined SET (fillfactor = 50)
ALTER TABLE tuned ALTER a SET (n_distinct = -2)
ALTER TABLE tuned ALTER a SET (fillfactor = 50)
ALTER TABLE tuned ALTER a SET STATISTICS -2
ALTER TABLE tuned ALTER a SET STATISTICS 100, ALTER b SET STORAGE EXTERNAL, ALTER a SET STORAGE PLAIN
ALTER TABLE tuned ALTER b SET STORAGE roomy
ALTER TABLE tuned ALTER a SET STORAGE MAIN
ALTER TABLE tuned CLUSTER ON nothing
ALTER TABLE tuned CLUSTER ON t_pkey
ALTER TABLE tuned CLUSTER ON tuned_a_idx
ALTER TABLE tuned SET UNLOGGED
ALTER TABLE tree SET LOGGED
ALTER TABLE joined SET LOGGED
CREATE TABLE parted (a int PRIMARY KEY, b int) PARTITION BY LIST (a)
CREATE TABLE made PARTITION OF parted FOR VALUES IN (1)
CREATE TABLE brought (a int PRIMARY KEY, b int) PARTITION BY LIST (a)
CREATE TABLE leaf PARTITION OF brought FOR VALUES IN (2)
CREATE INDEX complete ON parted (b)
ALTER TABLE parted ATTACH PARTITION brought FOR VALUES IN (2)
SELECT indexrelid::regclass::text, indisvalid FROM pg_index WHERE indrelid::regclass::text IN ('parted', 'made', 'brought', 'leaf')
SELECT conname, connoinherit FROM pg_constraint WHERE conname IN ('parted_pkey', 'made_pkey', 'brought_pkey', 'leaf_pkey')
CREATE UNIQUE INDEX ON parted (a, b)
COMMENT ON INDEX made_a_b_idx IS 'lost'
COMMENT ON CONSTRAINT made_pkey ON made IS 'kept'
ALTER TABLE parted ALTER b TYPE bigint
SELECT description FROM pg_description WHERE description IN ('lost', 'kept')
DECLARE free SCROLL CURSOR WITH HOLD FOR SELECT generate_series(1, 5)
FETCH 0 FROM free
FETCH BACKWARD 1 FROM free
FETCH 2 FROM free
FETCH 0 FROM free
MOVE 0 FROM free
FETCH PRIOR FROM free
FETCH LAST FROM free
FETCH NEXT FROM free
FETCH RELATIVE 0 FROM free
FETCH BACKWARD 2 FROM free
FETCH ABSOLUTE -4 FROM free
FETCH RELATIVE 2 FROM free
FETCH ABSOLUTE 9 FROM free
FETCH RELATIVE 1 FROM free
FETCH RELATIVE -2 FROM free
FETCH -2 FROM free
FETCH BACKWARD -1 FROM free
MOVE BACKWARD ALL FROM free
MOVE ALL FROM free
FETCH BACKWARD ALL FROM free
FETCH ABSOLUTE 3 FROM free
FETCH FIRST FROM free
FETCH ABSOLUTE -9 FROM free
FETCH ALL FROM free
MOVE ABSOLUTE 0 FROM free
FETCH NEXT FROM free
CLOSE free
DECLARE both_ways SCROLL NO SCROLL CURSOR WITH HOLD FOR SELECT 1
DECLARE onward NO SCROLL CURSOR WITH HOLD FOR SELECT generate_series(1, 5)
MOVE BACKWARD ALL FROM onward
FETCH FIRST FROM onward
FETCH ABSOLUTE 3 FROM onward
FETCH RELATIVE 2 FROM onward
FETCH PRIOR FROM onward
FETCH NEXT FROM onward
CLOSE onward
