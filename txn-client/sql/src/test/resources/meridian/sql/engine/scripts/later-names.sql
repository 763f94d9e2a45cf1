-- The additions of PostgreSQL 16 to 18 take no name away from a statement that release 15 accepts.
CREATE FUNCTION uuidv7() RETURNS text LANGUAGE sql AS 'SELECT ''mine'''
CREATE FUNCTION array_sort(anyarray) RETURNS text LANGUAGE sql AS 'SELECT ''mine'''
CREATE FUNCTION random(a numeric, b numeric) RETURNS numeric LANGUAGE sql AS 'SELECT a + b'
CREATE FUNCTION json_array(a int, b int DEFAULT 5) RETURNS int LANGUAGE sql AS 'SELECT a + b'
CREATE FUNCTION merge_action() RETURNS int LANGUAGE sql AS 'SELECT 7'
SELECT uuidv7(), array_sort(ARRAY[2, 1]), random(1, 2), json_array(1, 2), json_array(a => 1), public.json_array(1), merge_action()
CREATE TABLE old (id int PRIMARY KEY, new text DEFAULT uuidv7(), value text[], json int, format int, absent int, local int)
INSERT INTO old (id, value, json, format, absent) VALUES (1, '{a,b}', 2, 3, 4) RETURNING old.id, new, old
SELECT json_object(value), json_object(value, value), json_object(old.value), json_array(format, absent), json IS NULL json, json('{}') FROM old
UPDATE old SET json = 5 RETURNING old.json, old.*
UPDATE old AS new SET json = 6 RETURNING new.json
UPDATE old AS t SET json = 7 FROM (SELECT 8 AS json) old RETURNING old.json
SELECT t.any_value FROM old t
CREATE TABLE log (id int)
CREATE FUNCTION logged() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO log VALUES (100) RETURNING new.id + old.id + id INTO new.json; RETURN new; END $$
CREATE TRIGGER logged BEFORE UPDATE ON old FOR EACH ROW EXECUTE FUNCTION logged()
UPDATE old SET id = 2 RETURNING json
SELECT '1_000'::int
SELECT count(*) FROM pg_proc WHERE proname IN ('any_value', 'uuidv4')
