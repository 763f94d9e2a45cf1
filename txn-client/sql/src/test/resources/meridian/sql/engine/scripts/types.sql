-- One statement a line. Rows are compared in sorted order.
CREATE TYPE mood AS ENUM ('sad', 'ok')
CREATE DOMAIN positive AS int DEFAULT 7 CHECK (VALUE > 0)
CREATE DOMAIN even AS positive CHECK (VALUE % 2 = 0 OR VALUE = 7)
CREATE DOMAIN happy AS mood CHECK (VALUE <> 'sad')
CREATE TYPE pair AS (a numeric(4, 1), b varchar(3))
CREATE TYPE nest AS (p pair, m mood, n positive[])
CREATE DOMAIN ordered AS pair CHECK ((VALUE).a > 0)
CREATE TABLE t (id even PRIMARY KEY, p pair UNIQUE, ps pair[], n nest, o ordered, h happy)
INSERT INTO t (p, ps, n) VALUES ((1.26, 'x'), '{"(1,a)",NULL,"(,)"}', ((2, 'y'), 'ok', '{1,2}'))
INSERT INTO t (id, p) VALUES (2, '(1.30,x)')
INSERT INTO t (id, p) VALUES (2, (1, 'long'))
INSERT INTO t (id) VALUES (3)
INSERT INTO t (id) VALUES (-2)
INSERT INTO t (id, h) VALUES (2, 'sad')
INSERT INTO t (id, o) VALUES (2, (-1, 'a'))
INSERT INTO t (id, p.b, n.p.a, n.m, ps[2].a, o.a, h) VALUES (2, 'b', 5, 'sad', 6, 1, 'ok')
INSERT INTO t (id, p) VALUES (4, (NULL, 'b'))
INSERT INTO t (id, p, p.a) VALUES (4, NULL, 1)
SELECT *, (p).a, (n).p.b, ps[1].b, (o).a FROM t
SELECT id FROM t WHERE p = (1.3, 'x')::pair
SELECT id FROM t WHERE p = '(,b)'::pair
SELECT id FROM t WHERE p = ROW(1, 2)
SELECT id FROM t WHERE p > (1, 'x')::pair
SELECT array_agg(id ORDER BY p), to_jsonb(array_agg(n ORDER BY id)) FROM t
UPDATE t SET p.a = 9, n.n[2] = 5, n.p.b = 'z' WHERE id = 2 RETURNING *
UPDATE t SET n.n[1] = -1
UPDATE t SET o.a = -1
UPDATE t SET p.nope = 1
UPDATE t SET id.a = 1
UPDATE t SET t.id = 1
UPDATE t SET p.a = true
ALTER TABLE t ADD q pair DEFAULT '(3,c)'
SELECT q FROM t
ALTER TYPE mood ADD VALUE 'glad'
UPDATE t SET n.m = 'glad', h = 'glad'
ALTER TYPE pair RENAME TO duo
ALTER DOMAIN positive RENAME TO plus
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 't'::regclass AND attnum > 0
SELECT typname, typbasetype::regtype FROM pg_type WHERE typtype = 'd' AND typnamespace = 'public'::regnamespace
DROP TYPE duo
DROP DOMAIN plus
ALTER DOMAIN plus ADD CHECK (VALUE < 100)
ALTER TABLE t DROP n
ALTER DOMAIN plus ADD CONSTRAINT small CHECK (VALUE < 5)
ALTER DOMAIN plus ADD CONSTRAINT small CHECK (VALUE < 50)
ALTER DOMAIN plus ADD CONSTRAINT small CHECK (VALUE < 60)
ALTER DOMAIN plus ADD UNIQUE (a)
INSERT INTO t (id) VALUES (52)
ALTER DOMAIN plus RENAME CONSTRAINT small TO little
ALTER DOMAIN plus VALIDATE CONSTRAINT little
ALTER DOMAIN plus DROP CONSTRAINT small
ALTER DOMAIN plus DROP CONSTRAINT IF EXISTS small
ALTER DOMAIN plus DROP CONSTRAINT little
ALTER DOMAIN even SET DEFAULT 52
INSERT INTO t DEFAULT VALUES RETURNING id, h
ALTER DOMAIN happy SET NOT NULL
UPDATE t SET h = 'ok'
ALTER DOMAIN happy SET NOT NULL
ALTER DOMAIN even DROP DEFAULT
INSERT INTO t (id) VALUES (54)
ALTER DOMAIN happy DROP NOT NULL
INSERT INTO t (id) VALUES (54)
INSERT INTO t DEFAULT VALUES
ALTER DOMAIN mood SET NOT NULL
DROP TYPE nest
DROP TYPE duo CASCADE
SELECT * FROM t
