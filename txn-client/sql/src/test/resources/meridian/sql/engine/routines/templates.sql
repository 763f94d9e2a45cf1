-- CREATE TABLE with LIKE.
CREATE TYPE mood AS ENUM ('sad', 'ok')
CREATE TABLE model (id int GENERATED ALWAYS AS IDENTITY (START 5 INCREMENT 5) PRIMARY KEY, n serial,
  name varchar(3) NOT NULL DEFAULT 'x' UNIQUE, m mood[] DEFAULT '{ok}', size int CONSTRAINT positive CHECK (size > 0),
  twice int GENERATED ALWAYS AS (size * 2) STORED, parent int REFERENCES model)
CREATE INDEX ON model (lower(name), size DESC) WHERE size > 1
COMMENT ON COLUMN model.size IS 'in feet'
CREATE TABLE bare (LIKE model)
CREATE TABLE whole (first int, LIKE model INCLUDING ALL, last int)
CREATE TABLE most (LIKE model INCLUDING ALL EXCLUDING INDEXES EXCLUDING GENERATED)
CREATE TABLE twin (LIKE model, size int)
CREATE TABLE twin (LIKE model INCLUDING INDEXES, k int PRIMARY KEY)
CREATE TABLE twin (LIKE nothing)
CREATE TABLE twin (LIKE model INCLUDING nothing)
INSERT INTO bare (size) VALUES (1)
INSERT INTO bare VALUES (1, 1, 'a', NULL, -1, 0, 9), (1, 1, 'a', NULL, -1, 0, 9)
INSERT INTO whole (size, parent) VALUES (2, 99) RETURNING first, id, n, name, m::text, twice, last
INSERT INTO whole (size) VALUES (2)
INSERT INTO whole (name, size) VALUES ('y', 0)
INSERT INTO most (size) VALUES (1), (1) RETURNING id, name, twice
SELECT indexname FROM pg_indexes WHERE tablename IN ('bare', 'whole', 'most') ORDER BY 1
SELECT conname FROM pg_constraint WHERE conrelid = 'whole'::regclass ORDER BY 1
SELECT col_description('whole'::regclass, 6), col_description('bare'::regclass, 5)
DROP TABLE model
refused: CREATE TABLE twin (LIKE pg_namespace)
