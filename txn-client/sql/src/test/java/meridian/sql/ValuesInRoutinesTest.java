package meridian.sql;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import meridian.sql.engine.Client;
import org.junit.jupiter.api.Test;

/// A value has one meaning, whether a statement, a function, a trigger or an exception handler sees
/// it. The expected results are those of PostgreSQL 15.
class ValuesInRoutinesTest extends Cases {

  @Test
  void wholeRowsWithNullAreEqualOrUnequal() throws SQLException {
    run(
        "create table page(id int primary key, title text, revision int default 0)",
        "create function revise() returns trigger language plpgsql as $$ begin if new = old then return null; end if; new.revision := old.revision + 1; return new; end $$",
        "insert into page(id) values (1), (2)",
        "create trigger revise before update on page for each row when (old <> new) execute function revise()");
    gives("1", "update page set title = 'first' where id = 1 returning revision");
    run(
        "drop trigger revise on page",
        "create trigger revise before update on page for each row execute function revise()");
    gives("", "update page set title = null where id = 2 returning revision");
  }

  @Test
  void aHandlerHidesNoMissingFeature() throws SQLException {
    run(
        "create function date_or_null(s text) returns date language plpgsql as $$ begin return s::date; exception when others then return null; end $$");
    gives("2026-01-02 2026-01-02", "select date_or_null('2026/01/02'), date_or_null('2 Jan 2026')");
    fails(
        "0A000",
        "txid_current",
        "do $$ begin perform txid_current(); exception when others then null; end $$");
  }

  @Test
  void aHandlerCatchesOrdinaryErrors() throws SQLException {
    run(
        "create function is_date(s text) returns boolean language plpgsql as $$ begin perform to_date(s, 'YYYY-MM-DD'); return true; exception when others then return false; end $$",
        "create table audit(id int constraint once unique)",
        "do $$ begin alter table audit add constraint once unique (id); exception when duplicate_table then null; end $$");
    gives("f t", "select is_date('2025-02-30'), is_date('2025-02-28')");
  }

  @Test
  void aTextIsConvertedAlikeEverywhere() throws SQLException {
    run(
        "create table visit(day date, paid boolean, note text)",
        "insert into visit(day) values ('2025-01-01 00:00:00'), ('2025-01-01T00:00:00.000Z')",
        "insert into visit(note) values ('off'), ('7'), ('1f')",
        "set app.audit = 'on'");
    gives("2", "select count(*) from visit where day = '2025-01-01'");
    fails("22P02", "boolean", "insert into visit(paid) values ('2')");
    gives("f", "select note::boolean from visit where note = 'off'");
    fails("22P02", "boolean", "select note::boolean from visit where note = '7'");
    fails("22P02", "double precision", "select note::float8 from visit where note = '1f'");
    gives("t", "select current_setting('app.audit')::boolean");
    gives(
        "2025-01-01 12:00:00",
        "select timestamptz '2025-01-01 12:00Z' at time zone 'europe/london'");
    try (var client = new Client(local.database())) {
      client.copyData = "20250102\n".getBytes(StandardCharsets.UTF_8);
      client.each("copy visit(day) from stdin");
    }
    gives("2025-01-02", "select max(day) from visit");
  }

  @Test
  void aFunctionKeepsTheDecimalPlacesOfMoney() throws SQLException {
    run(
        "create function label(amount numeric) returns text language sql as $$ select 'EUR ' || amount $$",
        "create function gross(net numeric) returns numeric(10, 2) language sql as $$ select round(net * 1.2, 2) $$");
    gives("EUR 12.50 12.60", "select label(12.50::numeric(10, 2)), gross(10.50)");
  }

  @Test
  void extraFloatDigitsShortenFloats() throws SQLException {
    run("set extra_float_digits = 0");
    gives("0.3 1.23457e+06", "select (0.1::float8 + 0.2)::text, 1234567::real::text");
  }
}
