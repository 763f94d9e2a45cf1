-- RAISE and handlers.
CREATE TABLE account (id int PRIMARY KEY, balance int CHECK (balance >= 0))
DO $$ BEGIN RAISE NOTICE '100%% of % and %', NULL, ARRAY[1.50]; RAISE WARNING 'w' USING ERRCODE = '01234'; RAISE INFO division_by_zero; RAISE DEBUG 'hidden'; END $$
DO $$ BEGIN RAISE 'a % b', 1; END $$
DO $$ BEGIN RAISE unique_violation USING MESSAGE = 'm' || 1, HINT = 'h'; END $$
DO $$ BEGIN RAISE SQLSTATE 'AB123'; END $$
DO $$ BEGIN RAISE USING DETAIL = 'd'; END $$
DO $$ BEGIN RAISE '%'; END $$
DO $$ BEGIN RAISE 'a', 1; END $$
DO $$ BEGIN RAISE 'a' USING MESSAGE = 'b'; END $$
DO $$ BEGIN RAISE 'a' USING HINT = NULL; END $$
DO $$ BEGIN RAISE; END $$
DO $$ BEGIN ASSERT true; ASSERT NULL, 'why'; EXCEPTION WHEN OTHERS THEN NULL; END $$
DO $$ BEGIN ASSERT false; EXCEPTION WHEN assert_failure THEN RAISE NOTICE '%', SQLERRM; END $$
DO $$ DECLARE n int := 0; c text; d text; s text; BEGIN
  INSERT INTO account VALUES (1, 1);
  BEGIN n := 1; INSERT INTO account VALUES (2, 2); INSERT INTO account VALUES (3, -1);
  EXCEPTION WHEN unique_violation OR division_by_zero THEN RAISE NOTICE 'other';
    WHEN integrity_constraint_violation THEN GET STACKED DIAGNOSTICS c = CONSTRAINT_NAME, s = RETURNED_SQLSTATE; RAISE NOTICE '% % %', n, c, s;
  END;
  BEGIN RAISE 'x' USING DETAIL = 'more', COLUMN = 'c';
  EXCEPTION WHEN raise_exception THEN GET STACKED DIAGNOSTICS c = COLUMN_NAME, d = PG_EXCEPTION_DETAIL, s = PG_EXCEPTION_HINT; RAISE NOTICE '% % [%] %', c, d, s, SQLERRM;
  END; END $$
SELECT * FROM account
DO $$ BEGIN PERFORM 1 / 0; EXCEPTION WHEN SQLSTATE '22012' THEN BEGIN RAISE 'inner'; EXCEPTION WHEN OTHERS THEN NULL; END; RAISE; END $$
DO $$ DECLARE n int := 1 / 0; BEGIN EXCEPTION WHEN OTHERS THEN NULL; END $$
DO $$ DECLARE s text; BEGIN GET STACKED DIAGNOSTICS s = MESSAGE_TEXT; END $$
DO $$ BEGIN INSERT INTO account VALUES (5, 5); RAISE 'undo'; END $$
SELECT count(*) FROM account
DO $$ BEGIN RAISE feature_not_supported; EXCEPTION WHEN OTHERS THEN RAISE NOTICE '%', SQLSTATE; END $$
DO $$ BEGIN PERFORM nothing(); EXCEPTION WHEN undefined_function THEN RAISE NOTICE '%', SQLSTATE; END $$
-- A handler sees the errors that PostgreSQL raises, and no others.
CREATE FUNCTION date_or_null(s text) RETURNS date LANGUAGE plpgsql AS $$ BEGIN RETURN s::date; EXCEPTION WHEN OTHERS THEN RETURN NULL; END $$
SELECT date_or_null('2026/01/02'), date_or_null('2 Jan 2026'), date_or_null('Jan 2 2020'), date_or_null('epoch'), date_or_null('x')
CREATE FUNCTION is_date(s text) RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN PERFORM to_date(s, 'YYYY-MM-DD'); RETURN true; EXCEPTION WHEN OTHERS THEN RETURN false; END $$
SELECT is_date('2025-02-30'), is_date('2025-02-28')
CREATE FUNCTION number_or_null(s text) RETURNS numeric LANGUAGE plpgsql AS $$ BEGIN RETURN to_number(s, '999'); EXCEPTION WHEN OTHERS THEN RETURN NULL; END $$
SELECT number_or_null('123')
ALTER TABLE account ADD CONSTRAINT once UNIQUE (balance)
DO $$ BEGIN ALTER TABLE account ADD CONSTRAINT once UNIQUE (balance); EXCEPTION WHEN duplicate_table THEN RAISE NOTICE 'exists'; END $$
refused: DO $$ BEGIN PERFORM txid_current(); EXCEPTION WHEN OTHERS THEN NULL; END $$
refused: DO $$ BEGIN PERFORM to_tsvector('a'); EXCEPTION WHEN feature_not_supported THEN NULL; END $$
refused: DO $$ DECLARE c CURSOR FOR SELECT 1; BEGIN END $$
-- Each type has one parser, wherever its text stands.
CREATE TABLE visit (day date, paid boolean, note text)
INSERT INTO visit (day) VALUES ('2025-01-01 00:00:00'), ('2025-01-01T00:00:00.000Z'), ('20250102') RETURNING day
INSERT INTO visit (paid) VALUES ('2')
INSERT INTO visit (note) VALUES ('off'), ('7'), ('1f')
SELECT note::boolean FROM visit WHERE note = 'off'
SELECT note::boolean FROM visit WHERE note = '7'
SELECT note::float8 FROM visit WHERE note = '1f'
SELECT timestamptz '2025-01-01 12:00Z' AT TIME ZONE 'europe/london'
-- No handler keeps a canceled program running.
SET statement_timeout = '200ms'
DO $$ BEGIN LOOP BEGIN LOOP END LOOP; EXCEPTION WHEN OTHERS THEN NULL; END; END LOOP; END $$
SET statement_timeout = 0
