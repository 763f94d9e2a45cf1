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
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.DirectoryResourceAccessor;
import meridian.sql.Local;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MigrationsTest extends Served {
  static {
    System.setProperty("liquibase.analytics.enabled", "false"); // send no usage data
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
        create type size as enum ('small');
        create function motto() returns text language plpgsql as $body$
          begin return $$;$$ || E'\\';'; end
        $body$;
        select E'it\\'s; fine', motto();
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
  void flywayCreatesASchemaAndBuildsAnIndexOutsideATransaction() throws IOException, SQLException {
    Files.writeString(scripts.resolve("V1__city.sql"), "create table city(name text);");
    Files.writeString(scripts.resolve("V2__index.sql"), "create index concurrently on city(name);");
    Flyway flyway =
        Flyway.configure().configuration(flyway().getConfiguration()).schemas("geo").load();
    assertEquals(2, flyway.migrate().migrationsExecuted);
    assertEquals(
        "geo", Local.rows(c, "select schemaname from pg_indexes where tablename = 'city'"));
  }

  @Test
  void liquibaseKnowsTheDbmsNameAndLeavesNamesUnquoted() throws Exception {
    change(
        """
        dbms: meridian
        changes: [createTable: {tableName: OrderLine, columns: [column: {name: unitPrice, type: int}]}]
        """);
    assertEquals("0", Local.rows(c, "select count(unitPrice) from OrderLine"));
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
            - sql: {sql: "insert into city(hash) values (decode('01', 'hex'))"}
            - modifyDataType: {tableName: city, columnName: id, newDataType: bigint}
            - modifyDataType: {tableName: city, columnName: size, newDataType: varchar(9)}
            - dropPrimaryKey: {tableName: city}
        """,
        new CommandScope("update"));
    Local.each(c, "insert into city(hash) values ('\\x01')");
    assertEquals("7;7", Local.rows(c, "select size from city where hash = '\\x01'"));
    assertEquals("2", Local.rows(c, "select count(distinct id) from city"));
  }

  @Test
  void liquibaseUpsertsKeepProtectedColumnsAndTexts() throws Exception {
    Local.each(
        c,
        "create table t(a int, b int, secret text, note text)",
        "insert into t values (1, 1, 'mine', ''), (1, null, 'yours', '')");
    String note = "a, b\ninsert into t values (1)";
    Files.writeString(
        scripts.resolve("t.csv"),
        "a,b,secret,note\n1,1,new,x\n1,NULL,new,y\n2,1,new,\"" + note + "\"\n");
    change(
        """
        changes:
        - loadUpdateData:
            tableName: t
            file: t.csv
            primaryKey: A, b
            columns: [column: {name: secret, type: STRING, allowUpdate: false}]
        """);
    assertEquals(
        "mine x;yours y;new " + note, Local.rows(c, "select secret, note from t order by a, b"));
    change("changes: [loadUpdateData: {tableName: t, file: t.csv, primaryKey: 'a,b'}]");
    assertEquals(
        "new x;new y;new " + note, Local.rows(c, "select secret, note from t order by a, b"));
  }

  @Test
  void liquibaseKeepsTimeZonesPrecisionsAndGenerationTypes() throws Exception {
    change(
        """
        changes:
        - createTable:
            tableName: t
            columns:
            - column: {name: id, type: int, autoIncrement: true, generationType: ALWAYS}
            - column: {name: a, type: timestamptz}
            - column: {name: b, type: TIMESTAMPTZ(3)}
            - column: {name: d, type: time(0)}
        """);
    Local.each(
        c,
        "insert into t(a, d) values ('2024-01-01 10:00:00.1234+02', '10:00:00.1')",
        "update t set b = a");
    assertEquals(
        "2024-01-01 08:00:00.123 10:00:00", Local.rows(c, "select b at time zone 'UTC', d from t"));
    assertThrows(SQLException.class, () -> Local.each(c, "insert into t(id) values (9)"));
    change("changes: [addColumn: {tableName: t, columns: [column: {name: z, type: timetz}]}]");
    assertEquals("time with time zone", Local.rows(c, "select pg_typeof(z) from t"));
  }

  @Test
  void liquibaseFindsForeignKeysInAnyCaseAndMergesNulls() throws Exception {
    Local.each(
        c,
        "create table t(id int primary key, p int constraint up references t, a text, b int)",
        "insert into t values (1, 1, 'a', 2), (2, 1, null, null)");
    change(
        """
        preConditions: [foreignKeyConstraintExists: {foreignKeyName: UP, foreignKeyTableName: T}]
        changes:
        - mergeColumns: {tableName: t, column1Name: a, column2Name: b, joinString: '-',
            finalColumnName: ab, finalColumnType: text}
        """);
    assertEquals("a-2;null", Local.rows(c, "select ab from t order by id"));
  }

  @Test
  void liquibaseReadsWholeViews() throws Exception {
    Local.each(c, "create view v as select 'image/*' a union select 'text' order by 1");
    var database = new LiquibaseDatabase();
    database.setConnection(new JdbcConnection(c));
    String query = database.getViewDefinition(database.getDefaultSchema(), "v");
    assertEquals("image/*;text", Local.rows(c, query));
  }

  private void change(String body) throws Exception {
    String set = "id: " + body.hashCode() + "\nauthor: test\n" + body;
    liquibase("databaseChangeLog:\n- changeSet:\n" + set.indent(4), new CommandScope("update"));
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
