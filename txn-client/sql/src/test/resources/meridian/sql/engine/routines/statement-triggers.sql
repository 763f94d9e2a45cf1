-- Statement triggers, and their order among row triggers and the actions of foreign keys.
CREATE TABLE team (id int PRIMARY KEY, name text, size int, twice int GENERATED ALWAYS AS (2 * size) STORED)
CREATE TABLE player (id int PRIMARY KEY, team int REFERENCES team ON DELETE CASCADE ON UPDATE SET NULL)
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN RAISE NOTICE '% % % % on %: % to %, % teams', TG_NAME, TG_WHEN, TG_LEVEL, TG_OP, TG_TABLE_NAME, OLD, NEW, (SELECT count(*) FROM team);
  RETURN coalesce(NEW, OLD); END $$
CREATE TRIGGER first BEFORE INSERT OR UPDATE OR DELETE ON team EXECUTE FUNCTION tell()
CREATE TRIGGER last AFTER INSERT OR UPDATE OR DELETE ON team FOR EACH STATEMENT EXECUTE FUNCTION tell()
CREATE TRIGGER middle AFTER INSERT OR UPDATE OR DELETE ON team FOR EACH ROW EXECUTE FUNCTION tell()
CREATE TRIGGER never AFTER INSERT ON team FOR STATEMENT WHEN (1 = 2) EXECUTE FUNCTION tell()
CREATE TRIGGER first BEFORE UPDATE OR DELETE ON player EXECUTE FUNCTION tell()
CREATE TRIGGER last AFTER UPDATE OR DELETE ON player EXECUTE FUNCTION tell()
CREATE TRIGGER middle AFTER UPDATE OR DELETE ON player FOR EACH ROW EXECUTE FUNCTION tell()
INSERT INTO team VALUES (1, 'a', 1), (2, 'b', 2), (3, 'c', 3), (4, 'd', 4)
INSERT INTO player VALUES (1, 1), (2, 2), (3, 3)
UPDATE team SET name = 'x' WHERE false
DELETE FROM team WHERE id = 9
INSERT INTO team VALUES (4, 'e', 4), (5, 'f', 5) ON CONFLICT (id) DO UPDATE SET name = excluded.name
INSERT INTO team VALUES (4, 'g', 4) ON CONFLICT DO NOTHING
MERGE INTO team USING (VALUES (5), (6)) s (k) ON id = k WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT VALUES (k)
UPDATE team SET id = 7 WHERE id = 6
UPDATE team SET id = 30 WHERE id = 3
DELETE FROM team WHERE id < 3
INSERT INTO team VALUES (4)
CREATE TRIGGER wrong AFTER UPDATE ON team WHEN (NEW.id = 1) EXECUTE FUNCTION tell()
ALTER TABLE team DISABLE TRIGGER USER
DELETE FROM team WHERE id = 7

-- UPDATE OF goes by the assigned columns, whatever their values.
CREATE TRIGGER named AFTER INSERT OR UPDATE OF name, id ON team FOR EACH ROW EXECUTE FUNCTION tell()
CREATE TRIGGER sized BEFORE UPDATE OF twice ON team EXECUTE FUNCTION tell()
CREATE TRIGGER wrong AFTER UPDATE OF missing ON team EXECUTE FUNCTION tell()
CREATE TRIGGER wrong AFTER UPDATE OF name, name ON team EXECUTE FUNCTION tell()
UPDATE team SET name = name WHERE id = 4
UPDATE team SET size = 5 WHERE id = 4
INSERT INTO team VALUES (4, 'h', 4) ON CONFLICT (id) DO UPDATE SET size = 6
ALTER TABLE team RENAME name TO "Title"
UPDATE team SET "Title" = 'i' WHERE id = 4
SELECT tgname, tgtype, tgattr::text, pg_get_triggerdef(oid) FROM pg_trigger WHERE tgname IN ('named', 'sized', 'last') ORDER BY 1, 2
ALTER TABLE team ALTER "Title" TYPE varchar(9)
ALTER TABLE team DROP "Title"
ALTER TABLE team DROP "Title" CASCADE
UPDATE team SET id = id, size = 7 WHERE id = 4
