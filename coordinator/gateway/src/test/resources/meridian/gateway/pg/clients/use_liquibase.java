import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import liquibase.Liquibase;
import liquibase.Scope;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.DirectoryResourceAccessor;

class UseLiquibase {
  static final String URL = System.getenv("JDBC_URL");
  static final String CHANGES =
      """
      databaseChangeLog:
      - changeSet:
          id: author
          author: test
          changes:
          - createTable:
              tableName: author
              columns: [column: {name: id, type: int, autoIncrement: true, constraints: {primaryKey: true}}]
      - changeSet:
          id: bio
          author: test
          preConditions: [tableExists: {tableName: author}]
          changes: [addColumn: {tableName: author, columns: [column: {name: bio, type: text}]}]
      """;

  void main() throws Exception {
    System.setProperty("liquibase.analytics.enabled", "false");
    java.util.logging.LogManager.getLogManager().reset();
    Files.writeString(Path.of("changes.yaml"), CHANGES);
    step(() -> open().update(1, ""));
    step(() -> open().update(""));
    step(() -> open().rollback(1, ""));
    step(() -> open().dropAll());
  }

  static void step(Scope.ScopedRunner<?> work) throws Exception {
    work.run();
    try (var connection = DriverManager.getConnection(URL);
        var columns = connection.getMetaData().getColumns(null, "public", "author", "%")) {
      while (columns.next()) {
        IO.println(columns.getString("COLUMN_NAME") + " " + columns.getString("TYPE_NAME"));
      }
    }
  }

  static Liquibase open() throws Exception {
    return new Liquibase(
        "changes.yaml",
        new DirectoryResourceAccessor(Path.of("").toRealPath()),
        new JdbcConnection(DriverManager.getConnection(URL)));
  }
}
