-- Searches that gin indexes serve. Rows are compared in sorted order.
CREATE TABLE doc (id int PRIMARY KEY, body jsonb, tags text[], scores numeric[], live boolean DEFAULT true)
INSERT INTO doc VALUES (1, '{"a": 1, "b": {"c": [1, 2.0, {"d": null}]}}', '{x,y}', '{1.0,2}'), (2, '["a", ["b"], 1]', '{y,NULL}', '{NaN}'), (3, '"a"', '{}', NULL), (4, '{}', NULL, '{}'), (5, NULL, '{{x,z},{y,w}}', '{1}')
CREATE INDEX by_body ON doc USING gin (body)
CREATE INDEX by_part ON doc USING gin ((body -> 'b') jsonb_path_ops) WHERE live
CREATE INDEX ON doc USING gin (tags)
CREATE INDEX ON doc USING gin (scores)
INSERT INTO doc SELECT 6, jsonb_object_agg('k' || n, n) || '{"a": 1}', array_agg('t' || n) || '{x}' FROM generate_series(1, 1500) n
INSERT INTO doc VALUES (7, '{"b": {"c": [2]}}', '{z}', NULL, false)
SELECT indexdef FROM pg_indexes WHERE tablename = 'doc'
SELECT q, (SELECT array_agg(id ORDER BY id) FROM doc WHERE body @> q) FROM unnest('{"{\"a\": 1.00}", "{\"a\": [1]}", "{}", "[]", "\"a\"", "[\"b\"]", "[[\"b\"]]", "1", "{\"b\": {}}", "{\"k1500\": 1500}", NULL}'::jsonb[]) q
SELECT q, id FROM unnest('{"{\"a\": 1}", "{\"b\": {\"c\": [2]}}", "{\"a\": 1, \"b\": {\"c\": [1]}}", NULL}'::jsonb[]) q LEFT JOIN doc ON body @> q
SELECT id FROM doc WHERE '{"b": {"c": [{"d": null}]}}' <@ body
SELECT id FROM doc WHERE body <@ '{"a": 1}'
SELECT id FROM doc WHERE body -> 'b' @> '{"c": [2]}' AND live
SELECT count(*) FROM doc WHERE body -> 'b' @> '{}' AND live
SELECT id FROM doc WHERE body -> 'b' @> '{"c": [2]}'
SELECT id FROM doc WHERE jsonb_typeof(body) = 'array' OR body @> '{"a": 1}'
SELECT id FROM doc WHERE tags @> '{y,x}'
SELECT id FROM doc WHERE tags @> '{}'
SELECT id FROM doc WHERE tags @> '{NULL}'
SELECT id FROM doc WHERE tags && '{x,y,z,NULL}'
SELECT count(*) FROM doc WHERE '{}' && tags
SELECT id FROM doc WHERE scores @> '{1.000}' OR scores && '{NaN}'
SELECT id FROM doc WHERE tags @> '{z}' OR id = 3 OR body @> '{"a": 1}'
SELECT array_agg(id) FROM (SELECT id FROM doc WHERE tags && '{x,y}' ORDER BY id DESC LIMIT 3) page
SELECT id FROM doc WHERE tags && '{x,y}' FOR UPDATE
UPDATE doc SET tags = tags || '{q}', id = id + 10 WHERE tags && '{q,x,y}' AND id <> 5 RETURNING id
DELETE FROM doc WHERE body @> '{"k7": 7}' RETURNING id
SELECT id, tags FROM doc WHERE tags @> '{q}'
ALTER TABLE doc ALTER scores TYPE float8[]
SELECT id FROM doc WHERE scores @> '{1}'
REINDEX TABLE doc
CREATE TABLE copy (LIKE doc INCLUDING ALL)
INSERT INTO copy TABLE doc
SELECT id FROM copy WHERE body @> '{"a": 1}'
CREATE TYPE color AS ENUM ('red', 'blue')
CREATE TABLE part (k int, colors color[]) PARTITION BY LIST (k)
CREATE INDEX ON part USING gin (colors)
CREATE TABLE part_1 PARTITION OF part FOR VALUES IN (1)
CREATE TABLE part_2 PARTITION OF part DEFAULT
INSERT INTO part VALUES (1, '{red}'), (2, '{red,blue}'), (2, '{blue}')
SELECT k, colors::text FROM part WHERE colors @> '{red}'
CREATE TABLE whole AS TABLE part
CREATE INDEX ON whole USING gin (colors)
DROP TABLE part
ALTER TYPE color RENAME VALUE 'red' TO 'rose'
SELECT k, colors::text FROM whole WHERE colors @> '{rose}'
