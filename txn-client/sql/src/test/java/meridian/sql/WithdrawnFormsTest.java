package meridian.sql;

import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// H2's functions, types and forms fail as in PostgreSQL, with a hint that names the replacement.
class WithdrawnFormsTest extends Cases {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          select ifnull(1, 2)                      | 42883 | COALESCE
          select dateadd('day', 1, now())          | 42883 | INTERVAL '1 day'
          select datediff(day, now(), now())       | 42703 | EXTRACT(EPOCH
          select * from system_range(1, 2)         | 42883 | generate_series
          select sysdate                           | 42703 | CURRENT_TIMESTAMP
          create table u(at datetime)              | 42704 | TIMESTAMP
          select 'a'::clob                         | 42704 | TEXT
          create table u(id int auto_increment)    | 42601 | AS IDENTITY
          select top 1 id from stock               | 42601 | LIMIT n
          select next value for s                  | 42601 | nextval
          select id from stock qualify id > 1      | 42601 | a subquery
          select id from stock use index (k)       | 42601 | EXPLAIN
          delete from stock where id > 1 limit 1   | 42601 | WHERE id IN
          select * from stocks                     | 42P01 | Did you mean "stock"?
          select s.amuont from stock s             | 42703 | Did you mean "amount"?
          """)
  void theHintNamesTheReplacement(String sql, String state, String hint) throws SQLException {
    run("create table stock(id int, amount int)");
    fails(state, hint, sql);
  }
}
