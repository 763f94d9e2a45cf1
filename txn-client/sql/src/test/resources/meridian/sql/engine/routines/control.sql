-- Branches, loops and statements.
CREATE TABLE item (id int PRIMARY KEY, name text)
CREATE SEQUENCE counter
INSERT INTO item VALUES (1, 'a'), (2, 'b'), (3, NULL)
CREATE FUNCTION kind(n int) RETURNS text LANGUAGE plpgsql AS $$ BEGIN
  IF n < 0 THEN RETURN 'negative'; ELSIF n = 0 THEN RETURN 0; END IF;
  CASE n WHEN 1, 2 THEN RETURN 'few'; WHEN 3 THEN NULL; ELSE CASE WHEN n > 9 THEN RETURN 'many'; END CASE; END CASE;
  END $$
SELECT kind(-1), kind(0), kind(2), kind(10)
SELECT kind(3)
SELECT kind(5)
DO $$ DECLARE s text := ''; n int := 3; BEGIN
  FOR i IN REVERSE 10..n BY n LOOP s := s || i || ' '; END LOOP;
  FOR i IN n .. n+1 LOOP i := i * 5; s := s || i || ' '; END LOOP;
  FOR i IN 2147483646..2147483647 LOOP s := s || '.'; END LOOP;
  FOR i IN 1..0 LOOP END LOOP; RAISE NOTICE '% %', s, FOUND;
  <<rows>> FOR i IN 1..3 LOOP
    FOR j IN 1..3 LOOP CONTINUE rows WHEN j > i; EXIT rows WHEN i = 3; RAISE NOTICE '%,%', rows.i, j; END LOOP;
  END LOOP rows;
  WHILE n > 0 LOOP n := n - 1; CONTINUE WHEN n = 1; RAISE NOTICE 'n %', n; END LOOP;
  LOOP BEGIN EXIT; END; END LOOP;
  <<early>> BEGIN EXIT early; RAISE NOTICE 'skipped'; END;
  END $$
DO $$ BEGIN FOR i IN 1..NULL LOOP END LOOP; END $$
DO $$ BEGIN FOR i IN 1..2 BY 0 LOOP END LOOP; END $$
DO $$ BEGIN EXIT; END $$
DO $$ <<b>> BEGIN CONTINUE b; END $$
DO $$ <<b>> BEGIN END c $$
DO $$ BEGIN IF true THEN END; END $$
DO $$ BEGIN IF false THEN SELECT 1 +; END IF; END $$
DO $$ BEGIN RETURN 1; END $$
DO $$ BEGIN RETURN NEXT 1; END $$
DO $$ DECLARE r record; a int; b text; BEGIN
  FOR r IN SELECT * FROM item ORDER BY id LOOP INSERT INTO item VALUES (r.id + 10, r.name); END LOOP;
  FOR a, b IN EXECUTE 'SELECT * FROM item WHERE id > $1 ORDER BY 1' USING 11 LOOP RAISE NOTICE '% %', a, b; END LOOP;
  FOR r IN DELETE FROM item WHERE id > 12 RETURNING id LOOP RAISE NOTICE '%', r; END LOOP;
  FOR a IN SELECT 1 WHERE false LOOP END LOOP; RAISE NOTICE '% % %', a, b, FOUND;
  FOREACH b IN ARRAY ARRAY[[1, 2], [NULL, 4]] LOOP RAISE NOTICE '%', b; END LOOP;
  END $$
DO $$ DECLARE a int; BEGIN FOREACH a IN ARRAY NULL::int[] LOOP END LOOP; END $$
DO $$ DECLARE a int; BEGIN FOREACH a IN ARRAY 1 LOOP END LOOP; END $$
DO $$ DECLARE x bigint; n int; BEGIN
  SELECT nextval('counter') INTO x FROM item; GET DIAGNOSTICS n = ROW_COUNT; RAISE NOTICE '% % %', x, n, currval('counter');
  UPDATE item SET name = name WHERE id < 3; GET DIAGNOSTICS n = ROW_COUNT; RAISE NOTICE '% %', n, FOUND;
  PERFORM FROM item WHERE id = 99; RAISE NOTICE '%', FOUND;
  EXECUTE 'SELECT id FROM item ORDER BY id' INTO x; GET DIAGNOSTICS n := ROW_COUNT; RAISE NOTICE '% % %', x, n, FOUND;
  EXECUTE 'SELECT 1; SELECT $1 + $2' USING 1, 2 INTO x; RAISE NOTICE '%', x;
  SELECT INTO x, n 5; RAISE NOTICE '% %', x, n;
  INSERT INTO item VALUES (20) RETURNING id INTO x; RAISE NOTICE '%', x;
  x := count(*) FROM item; RAISE NOTICE '%', x;
  END $$
DO $$ DECLARE x int; BEGIN WITH w AS (SELECT 1) UPDATE item SET name = 'z' RETURNING id INTO x; END $$
SELECT count(*) FROM item WHERE name = 'z'
DO $$ DECLARE x int; BEGIN SELECT id INTO STRICT x FROM item; END $$
DO $$ DECLARE x int; BEGIN SELECT id INTO STRICT x FROM item WHERE false; END $$
DO $$ DECLARE x int; BEGIN x := id FROM item; END $$
DO $$ DECLARE x int; BEGIN x := 1, 2; END $$
DO $$ DECLARE x int; BEGIN DELETE FROM item WHERE false INTO x; END $$
DO $$ BEGIN SELECT 1; END $$
DO $$ BEGIN EXECUTE NULL; END $$
DO $$ BEGIN EXECUTE 'SELECT $2' USING 1; END $$
DO $$ BEGIN EXECUTE 'COMMIT'; END $$
DO $$ DECLARE n int; BEGIN
  EXECUTE format('CREATE TABLE %I (n int)', 'made');
  FOR i IN 1..2 LOOP
    INSERT INTO made VALUES (i); EXECUTE format('ALTER TABLE made ADD c%s int DEFAULT %1$s', i);
    RAISE NOTICE '%', (SELECT max(made::text) FROM made);
  END LOOP; END $$
-- Functions in SQL.
CREATE FUNCTION add_item(id int, name text) RETURNS bigint LANGUAGE sql AS $$
  INSERT INTO item VALUES (id, name); SELECT count(*) FROM item WHERE id >= add_item.id; $$
SELECT add_item(n, 'n') FROM generate_series(32, 30, -1) n
CREATE FUNCTION first_id(int) RETURNS text STABLE STRICT LANGUAGE sql AS $$ SELECT id FROM item WHERE id > $1 ORDER BY id $$
SELECT first_id(1), first_id(99), first_id(NULL)
SELECT add_item(n, 'n'), first_id(39) FROM generate_series(40, 41) n
CREATE FUNCTION sneak() RETURNS int STABLE LANGUAGE plpgsql AS $$ BEGIN DELETE FROM item; RETURN 1; END $$
SELECT sneak()
CREATE FUNCTION wrong() RETURNS int LANGUAGE sql AS $$ SELECT 'a'::text $$
CREATE FUNCTION wrong() RETURNS int LANGUAGE sql AS $$ SELECT 1, 2 $$
CREATE FUNCTION wrong() RETURNS int LANGUAGE sql AS $$ DELETE FROM item $$
CREATE FUNCTION wrong() RETURNS int LANGUAGE sql AS $$ SELECT 1 FROM nothing $$
CREATE FUNCTION wrong() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN; END $$
CREATE FUNCTION failing() RETURNS int LANGUAGE sql AS $$ SELECT 1 / 0 $$
SELECT failing()
CREATE FUNCTION idle() RETURNS void LANGUAGE sql AS $$ SELECT 1 $$
CREATE FUNCTION rest() RETURNS void LANGUAGE plpgsql AS $$ BEGIN END $$
SELECT idle() IS NULL AS a, rest() IS NULL AS b
CREATE FUNCTION fact(n int) RETURNS numeric IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN IF n = 0 THEN RETURN 1; END IF; RETURN n * fact(n - 1); END $$
SELECT fact(25)
SELECT fact(-1)
CREATE OR REPLACE FUNCTION kind(n int) RETURNS text LANGUAGE sql AS $$ SELECT 'replaced' $$
SELECT kind(1)
