-- Changes through views.
CREATE TABLE item (id serial PRIMARY KEY, name text UNIQUE, stock int DEFAULT 5, tags text[])
CREATE VIEW stocked (amount, label, loud, tags) AS SELECT stock, name, upper(name), tags FROM item WHERE stock > 0 ORDER BY id
CREATE VIEW few AS SELECT label, amount, amount * 2 AS twice FROM stocked s WHERE amount < 5
INSERT INTO stocked VALUES (1, 'a'), (DEFAULT, 'b'), (0, 'c') RETURNING *
INSERT INTO few (label) VALUES ('d') RETURNING few::text, twice
INSERT INTO stocked VALUES (1, 'e', 'E')
INSERT INTO stocked (stock) VALUES (1)
INSERT INTO stocked AS s (label, amount) VALUES ('c', 2) ON CONFLICT (label) DO UPDATE SET amount = s.amount + excluded.amount RETURNING loud, amount
UPDATE few SET amount = twice + 1 RETURNING label
SELECT * FROM item ORDER BY id
UPDATE stocked SET tags[1] = loud FROM (VALUES ('a')) v(l) WHERE label = l RETURNING tags
UPDATE stocked SET loud = 'X'
UPDATE stocked SET amount = 1 WHERE id = 1
MERGE INTO stocked USING item ON true WHEN MATCHED THEN DELETE
DELETE FROM few RETURNING *
ALTER TABLE item RENAME stock TO quantity
ALTER TABLE item ADD note text DEFAULT 'n'
UPDATE stocked SET amount = 0 WHERE label = 'b'
DELETE FROM stocked
SELECT * FROM item ORDER BY id
CREATE VIEW known AS SELECT * FROM item WHERE id IN (SELECT 1)
refused: DELETE FROM known
