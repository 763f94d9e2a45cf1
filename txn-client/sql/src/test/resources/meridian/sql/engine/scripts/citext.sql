-- The extension citext. Rows are compared in sorted order.
SELECT 'a'::citext
CREATE EXTENSION citext
CREATE EXTENSION citext
CREATE EXTENSION IF NOT EXISTS citext WITH SCHEMA public
COMMENT ON EXTENSION citext IS 'ignores case'
SELECT extname, extversion, extnamespace::regnamespace, obj_description(oid, 'pg_extension') FROM pg_extension WHERE extname = 'citext'
SELECT typname, typtype, typcategory, typlen, typcollation, typstorage, typalign, obj_description(oid, 'pg_type') FROM pg_type WHERE typname ~ 'citext'
CREATE DOMAIN address AS citext CHECK (VALUE ~ '^[a-zé]+@' AND VALUE NOT IN ('root@x', 'admin@x'))
CREATE TABLE person (name citext PRIMARY KEY, mail address UNIQUE, tags citext[] DEFAULT '{New}', plain text, short varchar(9), CHECK (name <> 'nobody' AND name NOT LIKE 'x%'))
INSERT INTO person VALUES ('Ada', 'Ada@X', '{A,b}', 'ada', 'ADA'), ('bob', 'BOB@x', '{B}', 'bob', 'bob'), ('Éva', 'ÉVA@x', DEFAULT, NULL, NULL), ('_', NULL, NULL, 'ADA', NULL)
INSERT INTO person VALUES ('ADA')
INSERT INTO person VALUES ('éVA')
INSERT INTO person VALUES ('Cy', 'ada@x')
INSERT INTO person VALUES ('Cy', 'ROOT@X')
INSERT INTO person VALUES ('NoBody')
INSERT INTO person VALUES ('Xavier')
INSERT INTO person VALUES ('BOB', 'b@x') ON CONFLICT (name) DO UPDATE SET mail = excluded.mail RETURNING *
SELECT * FROM person WHERE name = 'aDA'
SELECT name FROM person WHERE mail = 'éva@X'
SELECT name FROM person WHERE name = 'aDA'::text OR name = 'BOB'::varchar OR name::text = 'éva'
SELECT name FROM person WHERE name = 'ada'::text
SELECT name FROM person WHERE name IN ('ADA', 'BOB')
SELECT name FROM person WHERE name = ANY ('{ADA,ada}') AND name <> ALL (ARRAY['ada'])
SELECT name FROM person WHERE name > 'B' AND name <= 'ÉVA'
SELECT name FROM person WHERE name LIKE 'a%'
SELECT name, name LIKE 'B%'::text, name NOT LIKE 'É%', name ~ '^a', name !~ 'B', name ILIKE 'a%', name SIMILAR TO 'a%', plain LIKE name, name BETWEEN 'a' AND 'C' FROM person
SELECT name, name = plain, name = short, name = plain::citext, name IS DISTINCT FROM 'ADA', nullif(name, 'BOB'), CASE name WHEN 'ADA' THEN 1 END, (name, 1) = ('ADA', 1), (name, 1) < ('BOB', 2) FROM person
SELECT name, name OPERATOR(pg_catalog.=) 'ada', name OPERATOR(public.=) 'ada', name OPERATOR(public.~~) ANY (ARRAY['B%']) FROM person
SELECT 1 OPERATOR(public.+) 1
SELECT 1 OPERATOR(nowhere.+) 1
SELECT array_agg(name ORDER BY name), array_agg(name ORDER BY name::text), min(name), max(mail), public.min(name), pg_catalog.min(name), string_agg(name, ',' ORDER BY name DESC) FROM person
SELECT array_agg(name) FROM (SELECT name FROM person ORDER BY name LIMIT 3) page
SELECT count(DISTINCT x), count(DISTINCT x::text) FROM unnest('{a,A,b,İ,i,ß,ẞ,Σ,σ,ς}'::citext[]) x
SELECT lower(x), count(*) FROM unnest('{a,A,b}'::citext[]) x GROUP BY x
SELECT a.name, b.name FROM person a JOIN person b ON a.name = b.plain::citext
SELECT a.name, b.name FROM person a JOIN person b ON a.name = b.plain
SELECT name FROM person WHERE name IN (SELECT upper(name)::citext FROM person) AND name NOT IN (SELECT 'BOB'::citext)
SELECT name FROM person EXCEPT SELECT 'ADA'
SELECT name FROM person UNION SELECT plain FROM person
SELECT coalesce(name, 'x'), coalesce(name, plain), greatest(name, 'B'), name || '!', length(name), upper(name), to_jsonb(name), name::varchar(2), name::char(4), position('a' IN name) FROM person
SELECT true::citext, 'a  '::char(3)::citext || '|', '10.0.0.1'::inet::citext, 5::citext, '5'::citext::int, citext('A') = 'a', citext 'B'
SELECT strpos(name, 'A'), replace(name, 'A', '.'), replace('a.B'::citext, '.b', 'x'), split_part(name, 'D', 1), regexp_replace(name, 'a', '-'), regexp_replace(name, 'a', '-', 'g'), regexp_replace(name, 'a', '-', 'gc'), regexp_match(name, 'B(.)'), regexp_split_to_array(name, 'O'), strpos(name, 'A'::text) FROM person
SELECT regexp_matches(name, 'a', 'g'), regexp_split_to_table(name, 'D') FROM person
SELECT m FROM regexp_matches('aA'::citext, 'a', 'g') m
CREATE INDEX ON person USING gin (tags)
CREATE INDEX by_tags ON person (tags)
CREATE UNIQUE INDEX ON person (lower(name)) WHERE name <> 'BOB'
SELECT name FROM person WHERE tags @> '{a}' OR tags = '{NEW}'
SELECT name FROM person WHERE tags = '{a,B}'
SELECT name, 'b' = ANY (tags), array_position(tags, 'B') FROM person
CREATE TABLE pet (owner citext REFERENCES person ON UPDATE CASCADE ON DELETE CASCADE, n int)
CREATE TABLE wrong (owner text REFERENCES person)
INSERT INTO pet VALUES ('ADA', 1), ('Bob', 2)
INSERT INTO pet VALUES ('Cy', 3)
UPDATE person SET name = 'aDa' WHERE name = 'ADA'
SELECT * FROM pet JOIN person ON owner = name
DELETE FROM person WHERE name = 'BOB'
SELECT * FROM pet
CREATE TABLE late (v text UNIQUE)
INSERT INTO late VALUES ('a'), ('A')
ALTER TABLE late ALTER v TYPE citext
DELETE FROM late WHERE v = 'a'
ALTER TABLE late ALTER v TYPE citext
SELECT * FROM late WHERE v = 'a'
ALTER TABLE late ALTER v TYPE varchar
SELECT * FROM late WHERE v = 'A'
CREATE FUNCTION known(who citext) RETURNS boolean LANGUAGE plpgsql AS $$ DECLARE other citext := 'ADA'; BEGIN RETURN who = other AND EXISTS (SELECT FROM person WHERE name = who); END $$
SELECT known('ada'), known('Éva')
PREPARE found AS SELECT name FROM person WHERE name = $1
EXECUTE found('ADA')
CREATE VIEW named AS SELECT max(name) AS top, strpos(min(mail), 'a') AS place FROM person WHERE name IN ('ADA', 'éva') AND mail LIKE '%@x' AND name <> plain AND name IN (SELECT owner FROM pet)
SELECT * FROM named
SELECT column_name, data_type, udt_name, domain_name, column_default FROM information_schema.columns WHERE table_name = 'person'
SELECT pg_get_viewdef('named'), pg_get_viewdef('named', true)
SET search_path = ''
SELECT pg_get_viewdef('public.named')
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE connamespace = 'public'::regnamespace
SELECT indexdef FROM pg_indexes WHERE tablename = 'person'
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'public.person'::regclass AND attnum > 0
CREATE VIEW public.restored AS SELECT public.max(name) FROM public.person WHERE name OPERATOR(public.=) ANY (ARRAY['ADA'::public.citext])
SELECT * FROM public.restored
INSERT INTO public.person VALUES ('NOBODY')
RESET search_path
DROP EXTENSION citext
SELECT 'Ada'::citext = 'ada' COLLATE "C", 'Ada'::citext IN ('ada' COLLATE "default", 'x'), 'B'::citext < 'a' COLLATE "C"
DROP EXTENSION citext CASCADE
SELECT * FROM person
SELECT 'a'::citext
