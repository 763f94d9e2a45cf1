-- Modes, defaults, row types and polymorphic types in signatures.
CREATE TABLE city (id int PRIMARY KEY, name varchar(9))
INSERT INTO city VALUES (1, 'Oslo'), (2, 'Rome')
CREATE TYPE mood AS ENUM ('sad', 'ok')
CREATE FUNCTION greet(who text, times int = 1.5, m mood DEFAULT 'ok'::mood, d date DEFAULT current_date)
  RETURNS text LANGUAGE sql AS $$ SELECT repeat(who, times) || m || (d = current_date) $$
SELECT greet('a'), greet('b', 1), greet(m => 'sad', who => 'c')
SELECT greet()
CREATE VIEW greeting AS SELECT greet('v') AS g
SELECT * FROM greeting
CREATE FUNCTION greet(who text) RETURNS text LANGUAGE sql AS $$ SELECT who $$
SELECT greet('a')
DROP FUNCTION greet(text)
CREATE OR REPLACE FUNCTION greet(who text, times int, m mood, d date) RETURNS text LANGUAGE sql AS $$ SELECT who $$
CREATE FUNCTION bad(a int = 1, b int) RETURNS int LANGUAGE sql AS $$ SELECT 1 $$
CREATE FUNCTION bad(a int = 'x') RETURNS int LANGUAGE sql AS $$ SELECT 1 $$
CREATE FUNCTION bad(a int = true) RETURNS int LANGUAGE sql AS $$ SELECT 1 $$
CREATE FUNCTION bad(OUT a int = 1) LANGUAGE sql AS $$ SELECT 1 $$
CREATE FUNCTION bad(OUT a int) RETURNS text LANGUAGE sql AS $$ SELECT 1 $$
CREATE FUNCTION bad(VARIADIC a int) RETURNS int LANGUAGE sql AS $$ SELECT 1 $$
CREATE FUNCTION bad(a int) RETURNS anyelement LANGUAGE sql AS $$ SELECT 1 $$
CREATE FUNCTION bad(OUT a int) LANGUAGE plpgsql AS $$ BEGIN RETURN 1; END $$
CREATE FUNCTION divide(OUT q int, a int, INOUT b int, OUT text) LANGUAGE plpgsql AS $$ BEGIN
  $1 := $2 / b; b := a % $3; $4 := 'done'; END $$
SELECT * FROM divide(7, 2)
SELECT divide(7, 2), (divide(9, 5)).b
SELECT proargmodes, proargnames, pronargs, pg_get_function_arguments(oid), pg_get_function_result(oid)
  FROM pg_proc WHERE proname = 'divide'
DROP FUNCTION divide(OUT int, int, INOUT int)
CREATE FUNCTION twice(a int, OUT b bigint) LANGUAGE sql AS $$ SELECT 2 * $1 $$
SELECT twice(2), t.* FROM twice(3) t
CREATE FUNCTION squares(n int, OUT i int, OUT s int) RETURNS SETOF record LANGUAGE plpgsql AS $$ BEGIN
  FOR k IN 1..n LOOP i := k; s := k * k; RETURN NEXT; END LOOP; END $$
SELECT * FROM squares(3)
CREATE FUNCTION total(VARIADIC n numeric[]) RETURNS numeric LANGUAGE sql AS $$ SELECT sum(x) FROM unnest(n) x $$
SELECT total(1, 2.5), total(VARIADIC ARRAY[3.0])
SELECT total()
CREATE FUNCTION first_of(a anyarray) RETURNS anyelement LANGUAGE plpgsql AS $$ BEGIN RETURN a[1]; END $$
SELECT first_of(ARRAY[1, 2]), first_of(ARRAY['x']), first_of(ARRAY['ok'::mood])::text
SELECT first_of('{1}')
CREATE FUNCTION pair(anycompatible, anycompatible) RETURNS anycompatiblearray LANGUAGE sql AS $$ SELECT ARRAY[$1, $2] $$
SELECT pair(1, 2.5), pair('a', 'b')
CREATE FUNCTION cities(low int) RETURNS SETOF city LANGUAGE sql AS $$ SELECT * FROM city WHERE id >= low ORDER BY id $$
CREATE FUNCTION label(c city) RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN c.id || c.name; END $$
CREATE FUNCTION one() RETURNS city LANGUAGE plpgsql AS $$ DECLARE c city; BEGIN
  SELECT * INTO c FROM city WHERE id = 1; RETURN c; END $$
SELECT c.*, label(c), c.label, one()::text FROM cities(1) c
ALTER TABLE city ADD size int DEFAULT 3
SELECT * FROM cities(2)
ALTER TABLE city RENAME TO town
SELECT label(t) FROM town t ORDER BY 1
DROP TABLE town
SET client_min_messages = warning
DROP TABLE town CASCADE
RESET client_min_messages
SELECT count(*) FROM pg_proc WHERE proname IN ('cities', 'label', 'one')
-- Composite types.
CREATE TYPE spot AS (x numeric(4,1), tags varchar(2)[], m mood)
CREATE TYPE leg AS (ends spot[], via spot)
CREATE TYPE spot AS (a int)
CREATE TYPE other AS (a int, a int)
SELECT ROW(1.25, '{a}', 'ok')::spot::text, '(2,{b},sad)'::spot::text, (NULL::leg).via IS NULL
SELECT ends::text, via::text FROM jsonb_populate_record(NULL::leg, '{"ends": [{"x": 1}], "via": {"m": "ok", "tags": ["a"]}}')
CREATE FUNCTION origin() RETURNS spot LANGUAGE sql AS $$ SELECT 0, NULL::text[], 'ok'::mood $$
ALTER TYPE mood RENAME TO temper
ALTER TYPE spot RENAME TO place
SELECT o.x, o.tags, pg_typeof(o)::text, pg_typeof(o.m)::text, ROW(NULL, o)::leg::text FROM origin() o
SELECT attname, format_type(atttypid, atttypmod), relkind FROM pg_type t JOIN pg_class c ON c.oid = typrelid
  JOIN pg_attribute ON attrelid = c.oid WHERE typname = 'place' AND attnum > 0 ORDER BY attnum
DROP TYPE place
DROP TYPE leg
refused: DROP TYPE temper CASCADE
