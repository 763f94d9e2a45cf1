package meridian.sql.h2;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.h2.message.DbException;
import org.h2.schema.Sequence;
import org.h2.table.Column;
import org.h2.util.StringUtils;

/// Makes SET DEFAULT and DROP DEFAULT work on a SERIAL, which is an identity column here. H2
/// ignores both on identity columns and on generated columns.
final class SerialDefaultChange {
  private static final String NAME = "(\"(?:[^\"]|\"\")+\"|[^\\s\".]+)";
  private static final String IF_EXISTS = "(?:IF\\s+EXISTS\\s+)?";
  private static final Pattern STATEMENT =
      Pattern.compile(
          "(?is)\\s*ALTER\\s+TABLE\\s+"
              + IF_EXISTS
              + "(?:\"?main\"?\\s*\\.\\s*)?"
              + NAME
              + "\\s+ALTER\\s+(?:COLUMN\\s+)?"
              + IF_EXISTS
              + NAME
              + "\\s+(?:SET|DROP)\\s+DEFAULT\\b(?!\\s+ON\\s+NULL)(.*)");

  private SerialDefaultChange() {}

  /// Before a statement: detaches the sequence from the column whose default it replaces. The
  /// sequence stays and keeps its counter, as in PostgreSQL.
  static void prepare(Engine engine, Sequences sequences, ClassifiedStatement plan) {
    Matcher statement = STATEMENT.matcher(plan.h2Sql());
    if (!statement.matches()) {
      return;
    }
    String name = unquoted(statement.group(2));
    engine
        .table(unquoted(statement.group(1)))
        .filter(table -> table.doesColumnExist(name))
        .ifPresent(table -> detach(engine, sequences, table.getColumn(name), statement.group(3)));
  }

  private static void detach(Engine engine, Sequences sequences, Column column, String wanted) {
    if (column.isGeneratedAlways()) {
      throw DbException.fromUser(
          "42601", "column " + column.getName() + " is GENERATED ALWAYS, and has no default");
    }
    Sequence sequence = column.getSequence();
    if (sequence == null || isNextValue(wanted, sequence)) {
      return;
    }
    engine.withMeta(
        () -> {
          column.setSequence(null, false);
          column.getTable().removeSequence(sequence);
          sequences.detach(sequence);
          engine.database().getNextModificationMetaId();
        });
  }

  private static boolean isNextValue(String expression, Sequence sequence) {
    String name = Pattern.quote(sequence.getName());
    return expression.matches("(?is)\\s*nextval\\s*\\(\\s*'\"?" + name + "\"?'\\s*\\)\\s*");
  }

  private static String unquoted(String name) {
    return name.startsWith("\"")
        ? StringUtils.replaceAll(name.substring(1, name.length() - 1), "\"\"", "\"")
        : name;
  }
}
