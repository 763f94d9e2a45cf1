package meridian.frameworks;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import jakarta.persistence.Column;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Lob;
import jakarta.persistence.LockModeType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OptimisticLockException;
import jakarta.persistence.PersistenceConfiguration;
import jakarta.persistence.RollbackException;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.sql.rowset.serial.SerialClob;
import meridian.jdbc.MeridianDriver;
import meridian.sql.Local;
import meridian.txn.ClientMessage;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.TransactionException;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.cfg.Configuration;
import org.hibernate.exception.ConstraintViolationException;
import org.hibernate.type.SqlTypes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class HibernateTest extends Served {
  @Entity(name = "Author")
  static class Author {
    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    Long id;

    @Column(unique = true)
    String name;
  }

  @Entity(name = "Book")
  static class Book {
    @Id @GeneratedValue Long id;
    @Version int version;
    @ManyToOne Author author;
    BigDecimal price;
    Instant published;
    DayOfWeek ordinal;

    @Enumerated(EnumType.STRING)
    DayOfWeek named;

    @Lob byte[] cover;
    @Lob String text;

    @JdbcTypeCode(SqlTypes.JSON)
    Map<String, String> tags;

    @JdbcTypeCode(SqlTypes.JSON)
    Delivery delivery;
  }

  @Embeddable
  static class Delivery {
    @Enumerated(EnumType.STRING)
    DayOfWeek weekday;
  }

  private SessionFactory start(String schemaAction) {
    return configuration(schemaAction).buildSessionFactory();
  }

  private Configuration configuration(String schemaAction) {
    return new Configuration()
        .addAnnotatedClass(Author.class)
        .addAnnotatedClass(Book.class)
        .setProperty("hibernate.query.hql.json_functions_enabled", "true")
        .setProperty("jakarta.persistence.jdbc.url", url)
        .setProperty("hibernate.hbm2ddl.auto", schemaAction)
        .setProperty("hibernate.hbm2ddl.halt_on_error", "true");
  }

  @Test
  void createsValidatesAndUsesASchemaWithoutANamedDialect() throws SQLException {
    var book = new Book();
    book.author = new Author();
    book.author.name = "Ada";
    book.price = new BigDecimal("9.50");
    book.published = Instant.parse("2024-01-02T03:04:05Z");
    book.ordinal = DayOfWeek.TUESDAY;
    book.named = DayOfWeek.FRIDAY;
    book.cover = new byte[] {0, -1};
    book.text = "a\\b";
    book.tags = Map.of("a", "b");
    try (SessionFactory factory = start("create")) {
      factory.inTransaction(session -> List.of(book.author, book).forEach(session::persist));
    }
    assertEquals("1 FRIDAY b", Local.rows(c, "select ordinal, named, tags ->> 'a' from book"));
    start("update").close();

    try (SessionFactory factory = start("validate")) {
      Book read =
          factory.fromTransaction(
              session ->
                  session
                      .createQuery(
                          "from Book b join fetch b.author where b.named = FRIDAY and b.price / 2 > 4.7",
                          Book.class)
                      .setMaxResults(5)
                      .getSingleResult());
      assertEquals(
          List.of("Ada", book.published, book.ordinal, book.text, book.tags),
          List.of(read.author.name, read.published, read.ordinal, read.text, read.tags));
      assertArrayEquals(book.cover, read.cover);

      var twin = new Author();
      twin.name = "Ada";
      assertThrows(
          ConstraintViolationException.class, () -> factory.inTransaction(s -> s.persist(twin)));
      losesNoUpdate(factory, read);
    }
  }

  @Entity(name = "Device")
  static class Device {
    @Id UUID id;
    byte level;
    double weight;
    Duration uptime;
    InetAddress address;
    List<String> tags;
    @Lob Clob manual;
  }

  /// The column types are those that the dialect of release 0.5.0 has chosen.
  @Test
  void validatesAndUsesTheColumnTypesOfEarlierReleases() throws SQLException {
    Local.each(
        c,
        "create sequence book_seq increment by 50",
        "create table author(id bigint generated by default as identity primary key, name varchar(255))",
        """
        create table book(id bigint primary key, version integer not null, author_id bigint,
          price numeric(38, 2), published timestamp(6) with time zone, ordinal smallint,
          named varchar(255), cover bytea, text varchar, tags json, delivery json)\
        """,
        """
        create table device(id uuid primary key, level smallint not null, weight float(53) not null,
          uptime numeric(21, 0), address bytea, tags bytea, manual varchar)\
        """);
    var device = new Device();
    device.id = new UUID(1, 2);
    device.address = InetAddress.getLoopbackAddress();
    device.tags = List.of("a");
    device.manual = new SerialClob("read me".toCharArray());
    try (SessionFactory factory =
        configuration("validate").addAnnotatedClass(Device.class).buildSessionFactory()) {
      factory.inTransaction(session -> session.persist(device));
      Device read = factory.fromTransaction(session -> session.find(Device.class, device.id));
      assertEquals(
          List.of(device.address, device.tags, "read"),
          List.of(read.address, read.tags, read.manual.getSubString(1, 4)));
    }
  }

  @Entity(name = "Shift")
  static class Shift {
    @Id int id;

    @JdbcTypeCode(SqlTypes.NAMED_ENUM)
    DayOfWeek weekday;

    @JdbcTypeCode(SqlTypes.ARRAY)
    List<String> staff;
  }

  @Test
  void usesAnEnumTypeAndAnArrayOnRequest() throws SQLException {
    var shift = new Shift();
    shift.weekday = DayOfWeek.MONDAY;
    shift.staff = List.of("Ada", "Bob");
    try (SessionFactory factory =
        configuration("create").addAnnotatedClass(Shift.class).buildSessionFactory()) {
      factory.inTransaction(session -> session.persist(shift));
      assertEquals(shift.staff, factory.fromTransaction(s -> s.find(Shift.class, 0)).staff);
    }
    assertEquals("dayofweek Bob", Local.rows(c, "select pg_typeof(weekday), staff[2] from shift"));
  }

  @Test
  void updatesAndDeletesThroughAnAssociation() throws SQLException {
    try (SessionFactory factory = start("create")) {
      Local.each(
          c,
          "insert into author(id, name) values (1, 'Ada'), (2, 'Bob'), (3, 'Cy')",
          "insert into book(id, version, author_id, price) select id, 0, id, 10 from author");
      for (String change :
          List.of(
              "update Book b set b.price = b.price * 2 where b.author.name = 'Ada'",
              "delete from Book b where b.author.name = 'Bob'")) {
        int count = factory.fromTransaction(s -> s.createMutationQuery(change).executeUpdate());
        assertEquals(1, count, change);
      }
    }
    assertEquals("1 20;3 10", Local.rows(c, "select id, price::int from book order by id"));
  }

  @Test
  void truncatesRelatedTablesAndKeepsTheirForeignKeys() throws SQLException {
    String book = "insert into book(id, version, author_id) values (1, 0, 1)";
    try (SessionFactory factory = start("create")) {
      Local.each(c, "insert into author(id) values (1)", book);
      factory.getSchemaManager().truncate();
    }
    assertEquals(
        "0;0", Local.rows(c, "select count(*) from author union all select count(*) from book"));
    assertEquals("23503", Local.state(c, book));
  }

  @Test
  void aDecimalParameterKeepsItsDigitsInEveryExecution() throws SQLException {
    try (SessionFactory factory = start("create")) {
      Local.each(c, "insert into book(id, version, price) values (1, 0, 1000)");
      for (String rate : List.of("2", "1.075", "1.0001")) {
        var factor = new BigDecimal(rate);
        var price = new BigDecimal(Local.rows(c, "select price from book"));
        factory.inTransaction(
            session -> {
              var product = session.createQuery("select price * ?1 from Book", BigDecimal.class);
              assertEquals(
                  price.multiply(factor), product.setParameter(1, factor).getSingleResult());
              var change = session.createMutationQuery("update Book set price = price * ?1");
              change.setParameter(1, factor).executeUpdate();
            });
      }
    }
    assertEquals("2150.22", Local.rows(c, "select price from book"));
  }

  @Test
  void readsAStringWithinJson() throws SQLException {
    try (SessionFactory factory = start("create")) {
      Local.each(c, "insert into book(id, version, tags) values (1, 0, '{\"a\": \"b\\\"c\"}')");
      String query = "select json_value(tags, '$.a') from Book";
      String value =
          factory.fromTransaction(s -> s.createQuery(query, String.class).getSingleResult());
      assertEquals("b\"c", value);
    }
  }

  @Test
  void storesAndFindsAnEnumInAJsonEmbeddable() {
    var book = new Book();
    book.delivery = new Delivery();
    book.delivery.weekday = DayOfWeek.MONDAY;
    try (SessionFactory factory = start("create")) {
      factory.inTransaction(session -> session.persist(book));
      String query = "select id from Book where delivery.weekday = MONDAY";
      assertEquals(
          List.of(book.id), factory.fromTransaction(s -> s.createQuery(query, Long.class).list()));
    }
  }

  @Test
  void anIntegerResultDropsItsFraction() throws SQLException {
    try (SessionFactory factory = start("create")) {
      Local.each(
          c, "insert into book(id, version, published) values (1, 0, '1970-01-01 00:00:01.9Z')");
      String query = "select extract(epoch from published) from Book";
      long seconds =
          factory.fromTransaction(s -> s.createQuery(query, Long.class).getSingleResult());
      assertEquals(1, seconds);
    }
    try (var statement = c.createStatement();
        var row = statement.executeQuery("select -1.9 n, 2.5::float8, 3.5::real, 4.9::numeric")) {
      row.next();
      assertEquals(
          List.of(-1, 2L, (short) 3, (byte) 4),
          List.of(row.getInt("n"), row.getLong(2), row.getShort(3), row.getByte(4)));
    }
  }

  @Test
  void underJpaAConflictIsTheCauseOfTheRollback() throws SQLException {
    try (var factory =
            new PersistenceConfiguration("authors")
                .managedClass(Author.class)
                .property(PersistenceConfiguration.JDBC_URL, url)
                .property(PersistenceConfiguration.SCHEMAGEN_DATABASE_ACTION, "create")
                .createEntityManagerFactory();
        var jpa = factory.createEntityManager()) {
      Local.each(c, "insert into author(id) values (1)");
      jpa.getTransaction().begin();
      jpa.find(Author.class, 1).name = "lost";
      Local.each(c, "update author set name = 'won'");
      var error = assertThrows(RollbackException.class, jpa.getTransaction()::commit);
      assertInstanceOf(OptimisticLockException.class, error.getCause());
      assertEquals("won", Local.rows(c, "select name from author"));
    }
  }

  @Test
  void anUnknownOutcomeIsNoConflict() throws SQLException {
    try (var local = new Local(50);
        Connection lossy =
            MeridianDriver.connect(local.database().withTimeout(Duration.ofSeconds(1)));
        SessionFactory factory = start("none");
        Session session = factory.withOptions().connection(lossy).openSession()) {
      Local.each(lossy, "create table t(id int primary key)");
      session.beginTransaction();
      Local.each(lossy, "insert into t values (1)");
      local.transport().lose(0, request -> false, reply -> reply instanceof ClientMessage.Ended);
      var error = assertThrows(TransactionException.class, session.getTransaction()::commit);
      assertEquals("08007", assertInstanceOf(SQLException.class, error.getCause()).getSQLState());
    }
  }

  private static void losesNoUpdate(SessionFactory factory, Book stale) {
    try (Session loser = factory.openSession()) {
      loser.beginTransaction();
      loser.find(Book.class, stale.id).text = "lost";
      factory.inTransaction(
          s -> s.find(Book.class, stale.id, LockModeType.PESSIMISTIC_WRITE).text = "won");
      Throwable error = assertThrows(OptimisticLockException.class, loser.getTransaction()::commit);
      while (!(error instanceof SQLException)) {
        error = error.getCause();
      }
      assertEquals("40001", ((SQLException) error).getSQLState());
    }
    assertThrows(OptimisticLockException.class, () -> factory.inTransaction(s -> s.merge(stale)));
    assertEquals("won", factory.fromTransaction(s -> s.find(Book.class, stale.id).text));
  }
}
