-- Variables, fields and results have PostgreSQL's types.
CREATE TABLE product (id int PRIMARY KEY, price numeric(5,2), code varchar(3), seen timestamp(0))
INSERT INTO product VALUES (1, 1.11, 'abc', NULL), (2, 12.50, NULL, NULL)
CREATE TYPE tone AS ENUM ('low', 'high')
CREATE DOMAIN small AS int NOT NULL CHECK (VALUE < 10)
DO $$ DECLARE r record; BEGIN
  SELECT price * 2 AS total INTO r FROM product WHERE id = 1; r.total := r.total * 1.075; RAISE NOTICE '%', r.total;
  SELECT 0.0 AS total INTO r; FOR i IN 1..10 LOOP r.total := r.total + 0.04; END LOOP; RAISE NOTICE '%', r;
  SELECT price INTO r FROM product WHERE id = 1; r.price := r.price * 1.075; RAISE NOTICE '%', r.price;
  END $$
DO $$ DECLARE c product.code%TYPE; BEGIN c := 'abcdef'; END $$
DO $$ DECLARE t product.seen%TYPE := '2020-01-01 00:00:00.6'; u t%TYPE; BEGIN u := t + interval '0.7 s'; RAISE NOTICE '% %', t, u; END $$
DO $$ DECLARE a varchar(2)[]; BEGIN a := ARRAY['abc']; END $$
DO $$ DECLARE p product%ROWTYPE; BEGIN
  RAISE NOTICE '% % %', p, p IS NULL, p.id; p.price := 1.239; RAISE NOTICE '%', p;
  SELECT * INTO p FROM product WHERE id = 2; RAISE NOTICE '% %', p, FOUND;
  SELECT * INTO p FROM product WHERE id = 3; RAISE NOTICE '% %', p, FOUND;
  p := ROW(7, '3.456', 'x'); RAISE NOTICE '%', p; p := '(8,1,y,)'; RAISE NOTICE '%', p; p := NULL; RAISE NOTICE '%', p;
  END $$
DO $$ DECLARE p product; BEGIN p := 1; END $$
DO $$ DECLARE p product; BEGIN p.nothing := 1; END $$
DO $$ DECLARE r record; BEGIN RAISE NOTICE '%', r; RAISE NOTICE '%', r.x; END $$
DO $$ DECLARE r record; BEGIN r.x := 1; END $$
DO $$ DECLARE r record; BEGIN r := 1; END $$
DO $$ DECLARE r record; BEGIN SELECT 1 AS x INTO r; RAISE NOTICE '%', r.y; END $$
DO $$ DECLARE r record; BEGIN r := ROW(1, 2.5); RAISE NOTICE '% %', r.f2, to_jsonb(r); END $$
DO $$ DECLARE n int; d date; b boolean; s text; t tone; c char(4); BEGIN
  n := 2.5; d := '2 Jan 2026'::text; b := 1; s := 1.50; t := 'high'; c := 'a';
  RAISE NOTICE '% % % % % [%] %', n, d, b, s, t, c, t > 'low'; n := '12'::text; b := 'off'::text; RAISE NOTICE '% %', n, b; END $$
DO $$ DECLARE n int; BEGIN n := '1.5'::text; END $$
DO $$ DECLARE n smallint; BEGIN n := 40000; END $$
DO $$ DECLARE n small; BEGIN END $$
DO $$ DECLARE n small := 9; BEGIN n := n + 1; END $$
DO $$ DECLARE n int NOT NULL := 1; BEGIN n := NULL; END $$
DO $$ DECLARE n int NOT NULL; BEGIN END $$
DO $$ DECLARE n CONSTANT int := 1; BEGIN IF false THEN n := 2; END IF; END $$
DO $$ DECLARE n int; n text; BEGIN END $$
DO $$ DECLARE n nothing; BEGIN END $$
DO $$ DECLARE n nothing%ROWTYPE; BEGIN END $$
DO $$ DECLARE n product.nothing%TYPE; BEGIN END $$
DO $$ BEGIN n := 1; END $$
DO $$ DECLARE a int[]; BEGIN a[2] := 5; a[4] := 7.6; a[0] := '1'; RAISE NOTICE '%', a; a[NULL] := 1; END $$
DO $$ <<top>> DECLARE n int := 1; BEGIN DECLARE n int := n + 1; m int := n + top.n; BEGIN top.n := 9; RAISE NOTICE '% %', n, m; END; RAISE NOTICE '%', n; END top $$
DO $$ BEGIN FOR i IN 1..2 LOOP DECLARE n int; BEGIN RAISE NOTICE '%', n; n := i; END; END LOOP; END $$
DO $$ DECLARE id int := 1; BEGIN PERFORM FROM product WHERE id = 1; END $$
DO $$ #variable_conflict use_column
  DECLARE id int := 7; BEGIN PERFORM FROM product WHERE id = 1; RAISE NOTICE '%', FOUND; END $$
DO $$ BEGIN PERFORM $1; END $$
CREATE FUNCTION label(amount numeric) RETURNS text LANGUAGE sql AS $$ SELECT 'EUR ' || amount $$
CREATE FUNCTION gross(net numeric) RETURNS numeric(10, 2) LANGUAGE sql AS $$ SELECT round(net * 1.2, 2) $$
SELECT label(12.50::numeric(10, 2)), gross(10.50), label(price), gross(net => price) FROM product ORDER BY id
CREATE FUNCTION twice(int, b text) RETURNS text LANGUAGE plpgsql AS $$
  DECLARE a ALIAS FOR $1; BEGIN a := a * 2; $2 := twice.b || '!'; RETURN $1 || b; END $$
SELECT twice(2, 'x'), twice(NULL, 'x')
