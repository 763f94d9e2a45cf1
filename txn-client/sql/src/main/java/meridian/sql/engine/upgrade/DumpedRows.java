package meridian.sql.engine.upgrade;

import static meridian.sql.engine.json.JsonbType.JSONB;
import static meridian.sql.engine.time.TimeType.TIME;
import static meridian.sql.engine.time.TimestampType.TIMESTAMP;
import static meridian.sql.engine.time.TimestampType.TIMESTAMPTZ;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.Type;
import meridian.sql.engine.upgrade.kept.FormerJson;
import meridian.sql.engine.upgrade.kept.FormerStrings;
import meridian.sql.engine.upgrade.kept.FormerTimes;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;
import org.jspecify.annotations.Nullable;

/// Translates an INSERT in the dump of an earlier release. Each of H2's literals becomes a string,
/// which the type of its column then reads.
record DumpedRows(DumpedText text) {
  /// A dumped statement can have more tokens than the engine accepts.
  private static final int ROWS_PER_STATEMENT = 250;

  /// H2 counts the years before 1 as astronomers do: 0 is 1 BC.
  private static final Pattern EARLY_YEAR = Pattern.compile("(-\\d+|0+)(-\\d\\d-\\d\\d.*)");

  /// Reads the statement from after INSERT INTO.
  List<String> translate(BoundCatalog catalog) {
    Tokens in = text.in();
    QualifiedName table = text.qualifiedName(catalog.names());
    List<String> columns = text.names();
    String head =
        "INSERT INTO %s %s %s "
            .formatted(
                table.sql(),
                DumpedText.list(columns),
                in.expectAny("OVERRIDING SYSTEM VALUE VALUES", "VALUES"));
    Set<String> keptJson = keptJson(catalog, table);
    List<String> rows =
        in.list(
            () -> {
              Iterator<String> column = columns.iterator();
              return String.join(
                  ",",
                  in.enclosedList(
                      () -> value(column.hasNext() && keptJson.contains(column.next()))));
            });
    in.expectEnd();
    return rows.stream()
        .gather(Gatherers.windowFixed(ROWS_PER_STATEMENT))
        .map(some -> head + "(" + String.join("),\n(", some) + ")")
        .toList();
  }

  /// Returns the `jsonb` columns of a table whose expressions depend on their stored texts.
  private static Set<String> keptJson(BoundCatalog catalog, QualifiedName name) {
    if (!(catalog.names().relation(name).map(Names.Entry::definition).orElse(null)
            instanceof TableDefinition table
        && FormerJson.isUsedBy(table))) {
      return Set.of();
    }
    return table.columns().stream()
        .map(catalog::field)
        .filter(field -> ColumnTypes.element(field.type().base()).equals(JSONB))
        .map(Field::name)
        .collect(Collectors.toSet());
  }

  private String value(boolean keepsJson) {
    boolean isArray = text.in().is("ARRAY");
    int start = text.in().index();
    String value = constant();
    if (value == null) {
      return "NULL";
    }
    if (keepsJson) {
      return FormerJson.call(value, isArray);
    }
    Optional<String> time =
        timeTypeSince(start)
            .flatMap(type -> FormerTimes.call(value, isArray ? type.array() : type));
    if (time.isPresent()) {
      return time.get();
    }
    return FormerStrings.needsCall(value)
        ? FormerStrings.call(value) + (isArray ? "::text[]" : "")
        : Token.literal(value);
  }

  /// Returns the type of the times in the literal that has just been read, if it has any.
  private Optional<Type<?>> timeTypeSince(int start) {
    Tokens in = text.in();
    for (int back = start - in.index(); back < 0; back++) {
      boolean isZoned = in.peek(back + 1).is("WITH");
      if (in.peek(back).is("TIMESTAMP")) {
        return Optional.of(isZoned ? TIMESTAMPTZ : TIMESTAMP);
      }
      if (in.peek(back).is("TIME")) {
        return isZoned ? Optional.empty() : Optional.of(TIME);
      }
    }
    return Optional.empty();
  }

  /// Returns the text form of the next literal, or null for NULL.
  private @Nullable String constant() {
    Tokens in = text.in();
    if (in.take("NULL") || in.take("UNKNOWN")) {
      return null;
    }
    if (in.take("ARRAY", "[")) {
      List<String> elements = in.is("]") ? List.of() : in.list(this::element);
      in.expect("]");
      return elements.stream().collect(Collectors.joining(",", "{", "}"));
    }
    if (!in.takeAny("DATE", "TIMESTAMP WITH TIME ZONE", "TIMESTAMP").isEmpty()) {
      return withEra(in.string());
    }
    if (!in.takeAny("TIME WITH TIME ZONE", "TIME", "UUID", "JSON").isEmpty()) {
      return in.string();
    }
    String truth = in.takeAny("TRUE", "FALSE");
    if (!truth.isEmpty()) {
      return truth;
    }
    String sign = in.takeAny("-");
    return switch (in.peek().category()) {
      case NUMBER, STRING -> sign + in.next().value();
      case BYTES -> "\\x" + in.next().value();
      default -> throw in.expected("a literal");
    };
  }

  private String element() {
    String value = constant();
    return value == null ? "NULL" : '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  private static String withEra(String time) {
    Matcher early = EARLY_YEAR.matcher(time);
    return early.matches()
        ? "%04d%s BC".formatted(1 - Long.parseLong(early.group(1)), early.group(2))
        : time;
  }
}
