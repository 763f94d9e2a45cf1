-- One statement a line. Rows are compared in sorted order.
CREATE TABLE seat (id int PRIMARY KEY DEFERRABLE, place numeric, CONSTRAINT one_each UNIQUE (place) INITIALLY DEFERRED)
INSERT INTO seat VALUES (1, 1), (2, 2), (3, NULL), (4, NULL)
INSERT INTO seat VALUES (5, 5), (5, 6)
INSERT INTO seat VALUES (5, 1.0)
INSERT INTO seat VALUES (NULL, 9)
UPDATE seat SET id = id + 1
UPDATE seat SET id = 3 WHERE id = 2
BEGIN
UPDATE seat SET place = 2 WHERE id = 2
SELECT id FROM seat WHERE place = 2
UPDATE seat SET place = 1 WHERE id = 3
COMMIT
BEGIN
UPDATE seat SET place = 7
ALTER TABLE seat ADD x int
ROLLBACK
BEGIN
UPDATE seat SET place = 7
COMMIT
BEGIN
SET CONSTRAINTS seat_pkey DEFERRED
INSERT INTO seat VALUES (2, 20)
SAVEPOINT s
SET CONSTRAINTS ALL IMMEDIATE
ROLLBACK TO s
DELETE FROM seat WHERE place = 2
SET CONSTRAINTS ALL IMMEDIATE
INSERT INTO seat VALUES (9, 20)
ROLLBACK
BEGIN
INSERT INTO seat VALUES (9, 9)
CREATE INDEX ON seat (place, id)
COMMIT
SELECT * FROM seat
SELECT id, place FROM seat GROUP BY id
INSERT INTO seat VALUES (2, 0) ON CONFLICT DO NOTHING
INSERT INTO seat VALUES (2, 0) ON CONFLICT (id) DO UPDATE SET place = 0
CREATE TABLE ticket (seat int REFERENCES seat)
CREATE TABLE ticket (seat numeric REFERENCES seat (place))
SELECT conname, condeferrable, condeferred, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'seat'::regclass
SELECT indisunique, indisprimary, indimmediate, pg_get_indexdef(indexrelid) FROM pg_index WHERE indrelid = 'seat'::regclass
ALTER TABLE seat ALTER place TYPE int USING place * 0
CREATE TABLE twin (LIKE seat INCLUDING INDEXES)
SELECT condeferred FROM pg_constraint WHERE conrelid = 'twin'::regclass
ALTER TABLE seat DROP CONSTRAINT one_each
UPDATE seat SET place = 1
ALTER TABLE seat ADD UNIQUE (place) DEFERRABLE
ALTER TABLE seat ADD UNIQUE (place, id) DEFERRABLE
CREATE TABLE parent (a int, b text, PRIMARY KEY (a, b))
INSERT INTO parent VALUES (1, 'x'), (1, 'y'), (1, 'z')
CREATE TABLE whole (a int, b text, FOREIGN KEY (a, b) REFERENCES parent MATCH FULL DEFERRABLE)
INSERT INTO whole VALUES (1, 'x'), (NULL, NULL)
INSERT INTO whole VALUES (1, NULL)
UPDATE whole SET a = NULL
BEGIN
SET CONSTRAINTS ALL DEFERRED
INSERT INTO whole VALUES (NULL, 'x')
UPDATE whole SET a = 1 WHERE b = 'x'
COMMIT
BEGIN
SET CONSTRAINTS ALL DEFERRED
INSERT INTO whole VALUES (NULL, 'x')
COMMIT
CREATE TABLE part (a int, b text DEFAULT 'x', c text, FOREIGN KEY (a, b) REFERENCES parent ON DELETE SET DEFAULT (b), FOREIGN KEY (a, c) REFERENCES parent ON DELETE SET NULL (c))
CREATE TABLE bad (a int, b text, c text, FOREIGN KEY (a, b) REFERENCES parent ON DELETE SET NULL (c))
CREATE TABLE bad (a int, b text, FOREIGN KEY (a, b) REFERENCES parent ON UPDATE SET NULL (b))
INSERT INTO part VALUES (1, 'y', 'z')
DELETE FROM parent WHERE b > 'x'
SELECT * FROM part
ALTER TABLE part ADD FOREIGN KEY (a, c) REFERENCES parent MATCH FULL
SELECT confmatchtype, confdelsetcols, pg_get_constraintdef(oid) FROM pg_constraint WHERE contype = 'f'
SELECT match_option FROM information_schema.referential_constraints
