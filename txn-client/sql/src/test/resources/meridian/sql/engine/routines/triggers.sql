-- Whole rows compare as composite values, in which NULL equals NULL.
CREATE TABLE page (id int PRIMARY KEY, title text, revision int DEFAULT 0)
CREATE TABLE audit (n serial PRIMARY KEY, what text)
CREATE FUNCTION revise() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  IF NEW = OLD THEN RETURN NULL; END IF; NEW.revision := OLD.revision + 1; RETURN NEW; END $$
INSERT INTO page (id) VALUES (1), (2)
CREATE TRIGGER revise BEFORE UPDATE ON page FOR EACH ROW WHEN (OLD <> NEW) EXECUTE FUNCTION revise()
UPDATE page SET title = 'first' WHERE id = 1 RETURNING revision
CREATE OR REPLACE TRIGGER revise BEFORE UPDATE ON page FOR EACH ROW EXECUTE FUNCTION revise()
UPDATE page SET title = NULL WHERE id = 2 RETURNING revision
CREATE FUNCTION log_change() RETURNS trigger LANGUAGE plpgsql AS $$ DECLARE copy text[] := TG_ARGV; BEGIN
  INSERT INTO audit (what) VALUES (concat_ws(' ', TG_NAME, TG_WHEN, TG_LEVEL, TG_OP, TG_TABLE_SCHEMA, TG_TABLE_NAME, TG_NARGS,
    TG_ARGV[1:], copy[1], OLD, NEW, OLD.id, OLD IS NULL, NEW <> OLD, NEW.* <> OLD.*, to_jsonb(NEW)));
  RETURN NULL; END $$
CREATE TRIGGER log AFTER INSERT OR UPDATE OR DELETE ON page FOR EACH ROW EXECUTE FUNCTION log_change('a', b, 3)
CREATE TABLE note (id bigint PRIMARY KEY, page int REFERENCES page ON DELETE CASCADE)
CREATE TRIGGER log AFTER INSERT ON note FOR EACH ROW EXECUTE FUNCTION log_change()
INSERT INTO page VALUES (3)
UPDATE page SET title = 'set' WHERE id = 3
INSERT INTO note VALUES (1, 3), (2, 1)
SELECT what FROM audit ORDER BY n
SELECT log_change()
-- A cascade counts as a level of triggers.
CREATE FUNCTION guard() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  IF pg_trigger_depth() < 2 THEN RAISE 'delete the page instead of %', TG_RELID::regclass; END IF; RETURN OLD; END $$
CREATE TRIGGER guard BEFORE DELETE ON note FOR EACH ROW EXECUTE FUNCTION guard()
DELETE FROM note WHERE id = 1
DELETE FROM page WHERE id = 3
SELECT *, pg_trigger_depth() FROM note
-- What a trigger returns.
CREATE TABLE tag (id int PRIMARY KEY, name varchar(3))
CREATE TABLE archive (id int, name varchar(3))
CREATE FUNCTION shape() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  CASE NEW.id WHEN 1 THEN RETURN ROW(1); WHEN 2 THEN RETURN 2; WHEN 3 THEN NEW.name := 'long'; WHEN 4 THEN NULL;
    WHEN 5 THEN RETURN ROW(50, 'x'::varchar(3)); WHEN 6 THEN RETURN OLD;
    WHEN 7 THEN SELECT 70, 'y' INTO NEW.id, NEW.name; INSERT INTO archive SELECT NEW.*; INSERT INTO archive VALUES (NEW.*); RETURN NEW;
  END CASE; END $$
CREATE TRIGGER shape BEFORE INSERT ON tag FOR EACH ROW EXECUTE FUNCTION shape()
INSERT INTO tag VALUES (1)
INSERT INTO tag VALUES (2)
INSERT INTO tag VALUES (3)
INSERT INTO tag VALUES (4)
INSERT INTO tag VALUES (5), (6), (7) RETURNING *
SELECT * FROM archive
ALTER TABLE page ADD extra int DEFAULT 4
UPDATE page SET title = 'again' WHERE id = 1 RETURNING *
