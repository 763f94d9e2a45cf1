package meridian.frameworks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import liquibase.Scope;
import liquibase.command.CommandScope;
import liquibase.resource.DirectoryResourceAccessor;
import meridian.sql.Local;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MigrationsTest extends Served {
  static {
    System.setProperty("liquibase.analytics.enabled", "false"); // or it reports to its makers
  }

  @TempDir Path scripts;

  private Flyway flyway() {
    return Flyway.configure()
        .dataSource(url, null, null)
        .locations("filesystem:" + scripts)
        .cleanDisabled(false)
        .load();
  }

  @Test
  void flywayMigratesAgainAndRollsBackAFailedMigration() throws IOException, SQLException {
    Files.writeString(
        scripts.resolve("V1__city.sql"),
        """
        create table city(id serial primary key, name text);
        insert into city(name) values ('a;b');
        create view names as select name from city;
        create sequence tickets;
        """);
    assertEquals(1, flyway().migrate().migrationsExecuted);
    assertEquals(0, flyway().migrate().migrationsExecuted);

    Path second = scripts.resolve("V2__size.sql");
    Files.writeString(second, "alter table city add size int default 7; select 1 / 0;");
    assertThrows(FlywayException.class, flyway()::migrate);
    Files.writeString(second, "alter table city add size int default 8;");
    assertEquals(1, flyway().migrate().migrationsExecuted);
    assertEquals("1 a;b 8", Local.rows(c, "select * from city"));

    flyway().clean();
    assertEquals(2, flyway().migrate().migrationsExecuted);
  }

  @Test
  void liquibaseMigratesAgainAndRollsBack() throws Exception {
    String first =
        """
        databaseChangeLog:
        - changeSet:
            id: 1
            author: test
            changes:
            - createTable:
                tableName: city
                columns:
                - column: {name: id, type: bigint, autoIncrement: true, constraints: {primaryKey: true}}
                - column: {name: name, type: varchar(20), constraints: {unique: true}}
                - column: {name: founded, type: datetime}
                - column: {name: arms, type: blob}
            - insert: {tableName: city, columns: [column: {name: name, value: Ghent}]}
        """;
    String second =
        """
        - changeSet:
            id: 2
            author: test
            preConditions:
            - tableExists: {tableName: city}
            - columnExists: {tableName: city, columnName: name}
            changes:
            - addColumn: {tableName: city, columns: [column: {name: size, type: int, defaultValueNumeric: 7}]}
            - createIndex: {tableName: city, indexName: by_size, columns: [column: {name: size}]}
        """;
    liquibase(first, new CommandScope("update"));
    liquibase(first + second, new CommandScope("update"));
    liquibase(first + second, new CommandScope("update"));
    assertEquals("1 Ghent null null 7", Local.rows(c, "select * from city"));
    liquibase(first + second, new CommandScope("rollbackCount").addArgumentValue("count", 1));
    assertEquals("1 Ghent null null", Local.rows(c, "select * from city"));
  }

  @Test
  void liquibaseKeepsDefaultsAndTheLengthOfBytes() throws Exception {
    liquibase(
        """
        databaseChangeLog:
        - changeSet:
            id: 1
            author: test
            changes:
            - createTable:
                tableName: city
                columns:
                - column: {name: id, type: int, autoIncrement: true, constraints: {primaryKey: true}}
                - column: {name: size, type: int, defaultValueNumeric: 7}
                - column: {name: hash, type: BINARY(16)}
            - sql: {sql: "insert into city(hash) values (X'01')"}
            - modifyDataType: {tableName: city, columnName: id, newDataType: bigint}
            - modifyDataType: {tableName: city, columnName: size, newDataType: varchar(9)}
            - dropPrimaryKey: {tableName: city}
        """,
        new CommandScope("update"));
    Local.each(c, "insert into city(hash) values (X'01')");
    assertEquals("7;7", Local.rows(c, "select size from city where hash = X'01'"));
    assertEquals("2", Local.rows(c, "select count(distinct id) from city"));
  }

  private void liquibase(String changelog, CommandScope command) throws Exception {
    Files.writeString(scripts.resolve("changes.yaml"), changelog);
    command.addArgumentValue("url", url).addArgumentValue("changelogFile", "changes.yaml");
    Scope.child(
        Map.of(Scope.Attr.resourceAccessor.name(), new DirectoryResourceAccessor(scripts)),
        () -> {
          command.execute();
        });
  }
}
