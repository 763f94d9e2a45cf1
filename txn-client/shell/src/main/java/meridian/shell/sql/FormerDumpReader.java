package meridian.shell.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.exit.ExitCode;
import meridian.shell.ShellError;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.upgrade.FormerDump;
import meridian.sql.syntax.SqlError;

/// Finds the parts of a script that are the dump of release 0.5.0 or an earlier one, and has them
/// translated.
final class FormerDumpReader {
  /// Bounds the memory for a script that consists only of functions.
  private static final int HELD_MAX = 10_000;

  private final SqlShell shell;
  private final ScriptStatus status;

  /// The statements that belong to such a dump only if one of its tables follows.
  private final List<Located> held = new ArrayList<>();

  private boolean isInDump;

  /// The definitions for the INSERT statements that follow each other.
  private Optional<BoundCatalog> catalog = Optional.empty();

  /// A statement of the script.
  ///
  /// @param where the prefix of its messages
  /// @param isFormer whether it belongs to such a dump
  record Located(String sql, String where, boolean isFormer) {}

  FormerDumpReader(SqlShell shell, ScriptStatus status) {
    this.shell = shell;
    this.status = status;
  }

  /// Takes the next statement, and returns those that can run now.
  List<Located> add(String sql, String where) {
    if (isInDump) {
      isInDump = FormerDump.mayContinue(sql);
    } else if (FormerDump.isTable(sql)) {
      isInDump = true;
      shell.notice(
          where
              + "this is a dump of release 0.5.0 or earlier: it is translated, and its names are"
              + " folded to lower case");
    }
    held.add(new Located(sql, where, false));
    return !isInDump && FormerDump.mayPrecedeTables(sql) && held.size() < HELD_MAX
        ? List.of()
        : release();
  }

  /// Returns the statements that are held back.
  List<Located> release() {
    List<Located> all =
        held.stream().map(one -> new Located(one.sql, one.where, isInDump)).toList();
    held.clear();
    return all;
  }

  TranslatedStatement translate(Located statement) {
    boolean isInsert = statement.sql().startsWith("INSERT");
    BoundCatalog current = catalog.filter(_ -> isInsert).orElseGet(shell::catalog);
    catalog = Optional.of(current).filter(_ -> isInsert);
    var report =
        new FormerDump.Report() {
          @Override
          public void notice(String text) {
            shell.notice(statement.where() + SqlErrorReport.shown(text));
          }

          @Override
          public void omit(String object, SqlError why) {
            status.failAndContinue(
                new ShellError(
                    ExitCode.FAILED,
                    SqlErrorReport.shown(
                        "%s cannot be translated, and is left out: %s"
                            .formatted(object, why.getMessage()))),
                statement.where());
          }
        };
    var statements = new ArrayList<>(new FormerDump(current, report).translate(statement.sql()));
    if (statement.sql().startsWith("CREATE OR REPLACE FUNCTION")) {
      // The body may read tables that come later.
      String before = shell.session().setting("check_function_bodies").orElseThrow();
      statements.addFirst("SET check_function_bodies = off");
      statements.add("SET check_function_bodies = " + before);
    }
    return new TranslatedStatement(statements, Optional.empty());
  }
}
