package meridian.frameworks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Table;
import jakarta.persistence.UniqueConstraint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import meridian.sql.Local;
import org.hibernate.JDBCException;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.cfg.Configuration;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.exception.ConstraintViolationException;
import org.hibernate.exception.DataException;
import org.hibernate.type.SqlTypes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that HQL has the results that it has on PostgreSQL.
@Tag("slow")
class HqlTest extends Served {
  @Entity(name = "Task")
  @Table(uniqueConstraints = @UniqueConstraint(name = "one_name", columnNames = "name"))
  static class Task {
    @Id int id;
    @ManyToOne Task parent;
    String name;
    Integer size;
    LocalDate due;
    LocalDateTime started;
    Instant ended;

    @Enumerated(EnumType.STRING)
    DayOfWeek state;

    @JdbcTypeCode(SqlTypes.CHAR)
    UUID token;

    List<String> tags;
  }

  /// Each line is a query or a select list for the first task, then ` => ` and its rows.
  private static final Path CALLS = Path.of("src/test/resources/hql-calls.txt");

  private SessionFactory factory;
  private Session session;

  @BeforeEach
  void start() throws SQLException {
    factory =
        new Configuration()
            .addAnnotatedClass(Task.class)
            .setProperty("hibernate.query.hql.json_functions_enabled", "true")
            .setProperty("hibernate.query.hql.xml_functions_enabled", "true")
            .setProperty("hibernate.type.preferred_array_jdbc_type", "ARRAY")
            .setProperty("jakarta.persistence.jdbc.url", url)
            .setProperty("hibernate.hbm2ddl.auto", "create")
            .buildSessionFactory();
    session = factory.withOptions().connection(c).openSession();
    Local.each(
        c,
        "set time zone 'America/New_York'",
        "insert into task(id, name, due, started, ended, state) values"
            + " (1, 'abc', '2021-01-03', '2021-01-03 23:50:00', '2021-01-04 02:00:00Z', 'TUESDAY')",
        "insert into task(id, parent_id, size) values (2, 1, 5), (3, 1, 5)");
  }

  @AfterEach
  void stop() {
    session.close();
    factory.close();
  }

  private String rows(String hql) {
    return session.createQuery(hql, Object[].class).list().stream()
        .map(Arrays::toString)
        .collect(Collectors.joining());
  }

  private void gives(String expected, String values) {
    assertEquals("[" + expected + "]", rows("select " + values + " from Task where id = 1"));
  }

  @Test
  void durationsKeepFractionsAndCountWholeUnits() {
    String span = "(datetime 2021-01-04 00:10:00 - started)";
    gives("0, 0, 20", "%1$s by day, %1$s by hour, %1$s by minute".formatted(span));
    gives("-2", "(ended - started) by hour");
    gives("0, 1", "(date 2022-01-02 - due) by year, (date 2022-01-03 - due) by year");
    gives("0, 144", "(date 2021-01-09 - due) by week, (date 2021-01-09 - due) by hour");
    gives("3", "(due + 3 day - due) by day");
    gives("2021-01-05T11:50, 2021-01-04", "started + 1.5 day, due + 1.5 day");
    gives("2021-01-04T00:10", "started + " + span);
    gives("0, 0", "(date 2021-02-01 - due) by month, " + span + " by year");
    String ages =
        "select datediff(year, due, :now), datediff(day, due, :now) from Task where id = 1";
    var query = session.createQuery(ages, Object[].class);
    Object[] age = query.setParameter("now", LocalDate.of(2022, 1, 4)).getSingleResult();
    assertEquals(List.of(1L, 366L), List.of(age));
  }

  @Test
  void formatsAndTextsAreThoseOfPostgres() {
    gives("2020-W53-7 2021 1", "format(due as 'YYYY-''W''ww-e yyyy W')");
    gives("53 03 21", "format(ended as 'w dd HH')");
    gives(
        "abcX, aXbc, ac",
        "overlay(name placing 'X' from 9), overlay(name placing 'X' from 2 for 0),"
            + " overlay(name placing '' from 2 for 1)");
    gives("a😀X, null", "overlay('a😀b' placing 'X' from 3), overlay(name placing 'X' from size)");
    gives("[1, null], [1]", "json_array(id, size), json_array(id, size absent on null)");
  }

  @Test
  void everyFunctionOfTheDialectGivesItsRecordedAnswer() throws IOException {
    var words = new HashSet<String>();
    var wrong = new ArrayList<String>();
    for (String line : Files.readAllLines(CALLS)) {
      if (!line.startsWith("--")) {
        String hql = line.substring(0, line.indexOf(" => "));
        words.addAll(List.of(hql.split("\\W+")));
        String answer =
            answer(hql.startsWith("select ") ? hql : "select " + hql + " from Task where id = 1");
        if (!line.equals(hql + " => " + answer)) {
          wrong.add(line + ", but is " + answer);
        }
      }
    }
    assertEquals("", String.join("\n", wrong));
    var registry =
        factory.unwrap(SessionFactoryImplementor.class).getQueryEngine().getSqmFunctionRegistry();
    var uncovered = new TreeSet<>(registry.getValidFunctionKeys());
    registry.getSetReturningFunctionsByName().forEach(one -> uncovered.add(one.getKey()));
    uncovered.removeAll(words);
    // These name the columns of Hibernate's audit tables, and are the same in every dialect.
    uncovered.removeAll(Set.of("changesetid", "modificationtype"));
    // An alias of a covered function needs no call of its own.
    var called =
        words.stream().map(registry::findFunctionDescriptor).filter(Objects::nonNull).toList();
    uncovered.removeIf(name -> called.contains(registry.findFunctionDescriptor(name)));
    assertEquals(Set.of(), uncovered, "compare these with PostgreSQL, and add them to " + CALLS);
  }

  private String answer(String hql) {
    try {
      return rows(hql);
    } catch (JDBCException failed) {
      return "0A000".equals(failed.getSQLState()) ? "refused" : "error";
    } catch (RuntimeException failed) {
      return failed.toString();
    }
  }

  @Test
  void anUpsertDoesNotShortenATextAndAnArrayIsSearched() {
    var task = new Task();
    task.id = 1;
    task.token = new UUID(1, 2);
    task.tags = List.of("a");
    factory.inStatelessTransaction(s -> s.upsert(task));
    gives(task.token + ", [a]", "token, tags");
    assertEquals("[1]", rows("select id from Task where 'a' in tags"));
    assertEquals("[1]", rows("select id from Task where array_contains(tags, 'a')"));
    task.name = "x".repeat(256);
    assertThrows(DataException.class, () -> factory.inStatelessTransaction(s -> s.upsert(task)));
  }

  @Test
  void aLateralJoinSeesItsOuterRow() {
    String join =
        "select t.id, x.s from Task t join lateral (select %s from Task u where u.parent = t) x";
    assertEquals("[1, 5][1, 5]", rows(join.formatted("u.id i, u.size s")));
    assertEquals("[1, 5][1, 5]", rows(join.formatted("u.size s")));
    assertEquals(
        "[1, 1][1, 2]",
        rows(join.formatted("u.id i, row_number() over (order by u.id) s") + " order by x.s"));
  }

  @Test
  void anOptionalFilterMayBeNull() {
    String hql = "select count(*) from Task where coalesce(?1, null) is null or name = ?2";
    Function<String, Long> count =
        name ->
            session
                .createQuery(hql, Long.class)
                .setParameter(1, name)
                .setParameter(2, name)
                .getSingleResult();
    assertEquals(3, count.apply(null));
    assertEquals(1, count.apply("abc"));
  }

  private int change(String hql) {
    return factory.fromTransaction(s -> s.createMutationQuery(hql).executeUpdate());
  }

  @Test
  void aDuplicateIsSkippedOrNamesItsConstraint() {
    String insert = "insert into Task(id, name) values (4, 'abc'), (5, null)";
    var error = assertThrows(ConstraintViolationException.class, () -> change(insert));
    assertEquals("one_name", error.getConstraintName());
    assertEquals(1, change(insert + " on conflict (name) do nothing"));
    assertEquals(0, change(insert + " on conflict do nothing"));
  }
}
