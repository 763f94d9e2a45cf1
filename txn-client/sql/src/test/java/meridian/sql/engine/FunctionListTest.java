package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.FunctionTable;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Relation;
import org.junit.jupiter.api.Test;

/// Keeps the manual's list of functions equal to the function table. Run it with
/// `-Dmeridian.docs.update=true` to write the page.
class FunctionListTest {
  private static final Path PAGE = Path.of("../../docs/sql/functions.md");

  private static final String INTRODUCTION =
      """
      # SQL functions and operators

      This page lists the built-in functions and operators, with the types of their arguments as `pg_type` names them. They work as
      [PostgreSQL 15's manual](https://www.postgresql.org/docs/15/functions.html) describes, in queries and in definitions alike. Any other
      built-in function of PostgreSQL is refused with 0A000.
      The list includes those of [PostgreSQL 16 to 18](later-releases.md) that Meridian has.

      The list leaves out casts, `lastval`, and the forms that have their own syntax, such as `CASE`, `COALESCE`, `GREATEST` and
      `CURRENT_DATE`. `LIKE` and `ILIKE` are the operators `~~` and `~~*`. Through JDBC, write the operator `?` as `??`.

      A few functions exist only in Meridian. `meridian_home` returns the session's [home tablespace](regions.md). With `meridian_note` and
      `meridian_set_note`, tools such as the shell's import record their progress.

      `FunctionListTest` generates this page from the function table when it runs with `-Dmeridian.docs.update=true`.
      """;

  @Test
  void thePageListsTheFunctionTable() throws IOException {
    var page = new StringBuilder(INTRODUCTION);
    for (String section :
        List.of(
            "Functions",
            "Set-returning functions",
            "Aggregates",
            "Window functions",
            "Operators")) {
      var byName = new TreeMap<String, StringJoiner>();
      for (Overload row : Relation.concat(FunctionTable.ROWS, FunctionTable.LATER_ROWS)) {
        if (sectionOf(row).equals(section)) {
          byName.computeIfAbsent(row.name(), _ -> new StringJoiner(", ")).add(arguments(row));
        }
      }
      page.append("\n## ").append(section).append("\n\n| Name | Arguments |\n|---|---|\n");
      byName.forEach(
          (name, all) -> page.append("| `%s` | %s |\n".formatted(name.replace("|", "\\|"), all)));
    }
    if (Boolean.getBoolean("meridian.docs.update")) {
      Files.writeString(PAGE, page);
    }
    assertEquals(page.toString(), Files.readString(PAGE), "run with -Dmeridian.docs.update=true");
  }

  private static String sectionOf(Overload row) {
    if (row.kind() != Overload.Kind.FUNCTION) {
      return row.kind().isCast() ? "Casts" : "Operators";
    }
    return switch (row.body()) {
      case Body.SetReturning<?> _ -> "Set-returning functions";
      case Body.Aggregate<?> _ -> "Aggregates";
      case Body.Window<?> _ -> "Window functions";
      default -> "Functions";
    };
  }

  private static String arguments(Overload row) {
    return row.parameters().stream()
        .map(type -> type.name().replaceFirst("^_(.*)", "$1[]"))
        .collect(Collectors.joining(", ", "`(", row.isVariadic() ? "...)`" : ")`"));
  }
}
