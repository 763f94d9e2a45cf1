import java.nio.file.Files;
import java.nio.file.Path;
import org.flywaydb.core.Flyway;

class UseFlyway {
  void main() throws Exception {
    java.util.logging.LogManager.getLogManager().reset();
    Files.writeString(Path.of("V1__author.sql"), "create table author(id serial primary key);");
    IO.println(open().migrate().migrationsExecuted);
    Files.writeString(
        Path.of("V2__bio.sql"),
        "alter table author add bio text; create view bios as select bio from author;");
    IO.println(open().migrate().migrationsExecuted);
    IO.println(open().clean().schemasCleaned);
    IO.println(open().migrate().migrationsExecuted);
  }

  static Flyway open() {
    return Flyway.configure()
        .dataSource(System.getenv("JDBC_URL"), null, null)
        .locations("filesystem:.")
        .cleanDisabled(false)
        .load();
  }
}
