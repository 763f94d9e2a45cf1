-- Functions that return sets.
CREATE TABLE city (id int PRIMARY KEY, name varchar(9))
INSERT INTO city VALUES (1, 'Oslo'), (2, 'Rome'), (3, NULL)
CREATE FUNCTION ids(low int) RETURNS SETOF bigint STABLE LANGUAGE sql AS $$ SELECT id FROM city WHERE id >= low ORDER BY id $$
SELECT * FROM ids(2) WITH ORDINALITY
SELECT id, ids(id + 1) FROM city ORDER BY 1, 2
SELECT c.id, n FROM city c LEFT JOIN ids(c.id + 2) n ON true ORDER BY 1
CREATE FUNCTION odd(n int) RETURNS SETOF text STRICT LANGUAGE plpgsql AS $$ BEGIN
  FOR i IN 1..n BY 2 LOOP RETURN NEXT i; END LOOP; RETURN NEXT NULL;
  RETURN QUERY SELECT name::text FROM city WHERE id = n; RETURN NEXT FOUND;
  RETURN QUERY EXECUTE 'SELECT $1' USING 'end'::text; RETURN; RETURN NEXT 'never'; END $$
SELECT odd(2)
SELECT count(*) FROM odd(NULL)
SELECT count(*) FROM odd(5000)
CREATE FUNCTION named(low int) RETURNS TABLE (n int, label text) LANGUAGE plpgsql AS $$ BEGIN
  RETURN NEXT; n := 0; label := 1.50; RETURN NEXT; RETURN QUERY SELECT id, name::text FROM city WHERE id >= low ORDER BY id; END $$
SELECT * FROM named(2)
SELECT named(3), (named(3)).label
CREATE FUNCTION pairs() RETURNS TABLE (id bigint, name text) LANGUAGE sql AS $$ SELECT * FROM city ORDER BY id $$
SELECT p, p.id FROM pairs() p
CREATE FUNCTION single() RETURNS TABLE (value int) LANGUAGE sql AS $$ VALUES (1), (2) $$
SELECT *, single() FROM single() s
CREATE FUNCTION unconverted() RETURNS TABLE (n int, label text) LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY SELECT * FROM city; END $$
SELECT * FROM unconverted()
CREATE FUNCTION wrong() RETURNS SETOF int LANGUAGE plpgsql AS $$ BEGIN RETURN 1; END $$
CREATE FUNCTION wrong() RETURNS TABLE (a int) LANGUAGE plpgsql AS $$ BEGIN RETURN NEXT 1; END $$
CREATE FUNCTION wrong() RETURNS TABLE (a int, b date) LANGUAGE sql AS $$ SELECT 1, 2 $$
CREATE FUNCTION wrong() RETURNS TABLE (a int, a int) LANGUAGE sql AS $$ SELECT 1, 2 $$
CREATE OR REPLACE FUNCTION ids(low int) RETURNS bigint LANGUAGE sql AS $$ SELECT 1 $$
SELECT pg_get_function_result('named'::regproc), pg_get_function_result('ids'::regproc)
-- A function in FROM has no NULL rows, and a view depends on the columns that it reads from one.
CREATE TABLE member (a int, b int, c int, d int, e int)
SELECT row_to_json(u), pg_typeof(u)::text FROM unnest(ARRAY[NULL::member]) u
SELECT row_to_json(u) FROM (VALUES (1)) v LEFT JOIN unnest(ARRAY[NULL::member]) u ON false
CREATE FUNCTION members() RETURNS SETOF member STABLE LANGUAGE sql AS $$ SELECT * FROM member $$
CREATE VIEW through_rows AS SELECT a FROM members() WHERE b > 0
CREATE VIEW through_field AS SELECT (members()).c
ALTER TABLE member ALTER a TYPE bigint
ALTER TABLE member ALTER b TYPE bigint
ALTER TABLE member ALTER c TYPE bigint
ALTER TABLE member ALTER d TYPE bigint
ALTER TABLE member DROP b
ALTER TABLE member DROP e
SELECT * FROM through_rows
ALTER TABLE member DROP b CASCADE
SELECT * FROM through_rows
