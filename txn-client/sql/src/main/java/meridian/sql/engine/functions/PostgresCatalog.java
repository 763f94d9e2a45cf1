package meridian.sql.engine.functions;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.MissingType;
import meridian.sql.engine.types.Type;

/// The names and signatures of everything that is built into PostgreSQL 15.
///
/// With them the binder can tell a feature that Meridian lacks from a user's mistake, and resolves
/// each call to the function that PostgreSQL would choose. `ExpressionJudgeTest` derives the list
/// from a server's catalog. It is read when a statement first needs it.
public final class PostgresCatalog {
  /// The lines of the list, by their first two fields: the kind of object, and its name.
  private static final Map<String, List<String>> LINES = read();

  private PostgresCatalog() {}

  private static Map<String, List<String>> read() {
    try (InputStream in =
        requireNonNull(PostgresCatalog.class.getResourceAsStream("postgresql-15.tsv"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .collect(Collectors.groupingBy(PostgresCatalog::key));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static String key(String line) {
    int end = line.indexOf('\t', line.indexOf('\t') + 1);
    return end < 0 ? line : line.substring(0, end);
  }

  /// Returns the remaining fields of each line for this kind and name. Absent fields are empty.
  public static List<List<String>> entries(String kind, String name) {
    return LINES.getOrDefault(kind + "\t" + name, List.of()).stream()
        .map(line -> List.of((line + "\t\t\t\t").split("\t", -1)))
        .map(fields -> fields.subList(2, fields.size()))
        .toList();
  }

  /// Finds a type by its name in `pg_type`. It is a [MissingType] if Meridian lacks it.
  public static Optional<Type<?>> type(String name) {
    return Types.named(name)
        .or(() -> entries("type", name).stream().findFirst().map(fields -> missing(name, fields)))
        .or(
            () ->
                name.startsWith("_") && !name.startsWith("__")
                    ? type(name.substring(1)).filter(Type::hasArray).map(Type::array)
                    : Optional.empty());
  }

  private static Type<?> missing(String name, List<String> fields) {
    Category category =
        Stream.of(Category.values())
            .filter(one -> one.code() == fields.get(2).charAt(0))
            .findFirst()
            .orElseThrow();
    return new MissingType(
        new Type.Identity(
            Integer.parseInt(fields.get(0)),
            Integer.parseInt(fields.get(1)),
            name,
            fields.get(4),
            category,
            fields.get(3).equals("t")));
  }
}
