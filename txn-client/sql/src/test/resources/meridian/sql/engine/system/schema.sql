-- The expressions are written as PostgreSQL prints them, because the engine keeps the user's spelling.
CREATE SCHEMA sales;
CREATE TYPE state AS ENUM ('open', 'paid');
CREATE DOMAIN quantity AS integer NOT NULL DEFAULT 1 CHECK (VALUE > 0);
CREATE SEQUENCE sales.ticket INCREMENT 5 START 10;
CREATE TABLE customer (
  id serial PRIMARY KEY,
  name varchar(40) NOT NULL UNIQUE,
  "Code" char(3),
  tags text[],
  since timestamp(3) with time zone DEFAULT now());
CREATE TABLE orders (
  id bigint GENERATED ALWAYS AS IDENTITY,
  customer integer REFERENCES customer ON DELETE CASCADE DEFERRABLE,
  state state DEFAULT 'open'::state,
  amount quantity,
  lines smallint CHECK (lines < 100),
  price numeric(10, 2),
  note text,
  size integer GENERATED ALWAYS AS (length(note)) STORED,
  PRIMARY KEY (id));
CREATE INDEX ON orders (customer, state);
CREATE UNIQUE INDEX one_note ON orders (lower(note)) WHERE lines > 1;
CREATE TABLE sales.orders (key uuid, data jsonb, day date, ticket bigint DEFAULT nextval('sales.ticket'));
CREATE VIEW named AS SELECT customer.id, customer.name FROM customer;
CREATE MATERIALIZED VIEW totals AS SELECT count(*) AS count FROM orders;
CREATE FUNCTION label(amount numeric, state) RETURNS text LANGUAGE sql IMMUTABLE STRICT AS $$ SELECT amount::text $$;
CREATE FUNCTION listing(low integer) RETURNS TABLE (id integer, name text) LANGUAGE sql AS $$ SELECT id, name FROM customer $$;
CREATE TYPE entry AS (price numeric(10, 2), state state);
CREATE FUNCTION split(whole integer, INOUT parts integer DEFAULT 2, OUT rest entry) LANGUAGE sql AS $$ SELECT 1, NULL::entry $$;
CREATE FUNCTION customers(VARIADIC ids integer[]) RETURNS SETOF customer LANGUAGE sql AS $$ SELECT * FROM customer $$;
CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NEW; END $$;
CREATE TRIGGER touch BEFORE INSERT OR UPDATE ON orders FOR EACH ROW WHEN (new.lines > 2) EXECUTE FUNCTION touch('a');
COMMENT ON TABLE orders IS 'what was ordered';
COMMENT ON COLUMN orders.price IS 'in euros';
CREATE TABLE collated (c text COLLATE "C", d varchar(5) COLLATE "POSIX");
CREATE INDEX ON collated (upper(c), d);
