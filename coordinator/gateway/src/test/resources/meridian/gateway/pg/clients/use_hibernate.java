import jakarta.persistence.*;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.*;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;

class UseHibernate {
  enum State {
    NEW,
    OLD
  }

  @Entity(name = "Author")
  public static class Author {
    @Id @GeneratedValue Long id;

    @Column(unique = true)
    String name;

    @Version int version;

    @Enumerated(EnumType.STRING)
    State state = State.NEW;

    @OneToMany(mappedBy = "author", cascade = CascadeType.ALL)
    List<Book> books = new ArrayList<>();

    UUID token = new UUID(1, 2);
    Instant made = Instant.EPOCH;
    BigDecimal fee;
    double score;
  }

  @Entity(name = "Book")
  public static class Book {
    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    Long id;

    @ManyToOne Author author;
    String title;
  }

  @Entity(name = "Shelf")
  public static class Shelf {
    @Id @GeneratedValue UUID id;
    @ManyToMany Set<Book> books;
  }

  void main() {
    java.util.logging.LogManager.getLogManager().reset();
    try (SessionFactory factory = open("update")) {
      factory.inTransaction(
          session -> {
            var kept = new Author();
            kept.books.add(new Book());
            kept.books.getFirst().author = kept;
            var removed = new Author();
            List.of(kept, removed).forEach(session::persist);
            session.flush();
            kept.name = "b";
            session.remove(removed);
            IO.println(
                session
                    .createQuery("select name from Author where name ilike :n", String.class)
                    .setParameter("n", "B%")
                    .setMaxResults(3)
                    .list());
          });
      factory.inTransaction(
          session ->
              session
                      .createQuery("from Author", Author.class)
                      .setLockMode(LockModeType.PESSIMISTIC_WRITE)
                      .getSingleResult()
                      .name =
                  "z");
      Author author =
          factory.fromTransaction(
              session ->
                  session
                      .createQuery("from Author a join fetch a.books", Author.class)
                      .getSingleResult());
      IO.println(
          List.of(author.name, author.version, author.made, author.token, author.books.size()));
    }
    List.of("update", "validate", "create").forEach(mode -> open(mode, Shelf.class).close());
  }

  static SessionFactory open(String mode, Class<?>... more) {
    return new Configuration()
        .addAnnotatedClasses(Author.class, Book.class)
        .addAnnotatedClasses(more)
        .setProperty("hibernate.connection.url", System.getenv("JDBC_URL"))
        .setProperty("hibernate.hbm2ddl.auto", mode)
        .setProperty("hibernate.hbm2ddl.halt_on_error", "true")
        .buildSessionFactory();
  }
}
