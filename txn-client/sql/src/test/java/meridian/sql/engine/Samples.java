package meridian.sql.engine;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.sql.engine.functions.PostgresCatalog;
import meridian.sql.engine.functions.Types;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;

/// The text forms in `samples/`, from which the judges take their values.
///
/// A line `[date]` starts the samples of a type. A line `[date_trunc date_part 1]` starts further
/// samples for one argument of some functions or operators. A line that starts with `#` is a
/// comment.
final class Samples {
  private static final Map<String, List<String>> SECTIONS = new HashMap<>();
  private static final Map<Type<?>, List<String>> VALID = new HashMap<>();
  private static final Pattern HEADER = Pattern.compile("\\[([a-z_][a-z_0-9]*|[^\\[\\]\",]+ \\d)]");

  /// The types that have samples of their own.
  static final List<Type<?>> TYPES = Relation.concat(Types.SCALARS, TestCatalog.TYPES);

  static {
    for (Path file : Resources.files("samples")) {
      List<String> keys = List.of();
      for (String line : Resources.lines(file)) {
        Matcher header = HEADER.matcher(line);
        if (header.matches() && (line.contains(" ") || isType(header.group(1)))) {
          List<String> words = List.of(header.group(1).split(" ", -1));
          keys =
              words.size() == 1
                  ? words
                  : words.subList(0, words.size() - 1).stream()
                      .map(name -> name + " " + words.getLast())
                      .toList();
        } else if (!line.startsWith("#")) {
          keys.forEach(key -> SECTIONS.computeIfAbsent(key, _ -> new ArrayList<>()).add(line));
        }
      }
    }
  }

  private Samples() {}

  private static boolean isType(String name) {
    return PostgresCatalog.type(name)
        .or(() -> TestCatalog.WITHOUT_TABLES.type(List.of(name)))
        .isPresent();
  }

  /// All samples of a type, including the invalid ones.
  static List<String> all(Type<?> type) {
    return SECTIONS.getOrDefault(
        type.name(), type.base().equals(type) ? List.of() : all(type.base()));
  }

  static synchronized List<String> valid(Type<?> type) {
    return VALID.computeIfAbsent(type, _ -> validOf(all(type), type));
  }

  /// The further samples for an argument, whose position counts from 1.
  static List<String> forArgument(String function, int position, Type<?> type) {
    return validOf(SECTIONS.getOrDefault(function + " " + position, List.of()), type);
  }

  private static List<String> validOf(List<String> texts, Type<?> type) {
    var context = new FixedContext();
    return texts.stream()
        .filter(
            text -> {
              try {
                return type.parse(text, context) != null;
              } catch (SqlError invalid) {
                return false;
              }
            })
        .toList();
  }

  /// Returns a sample with a few random edits.
  static String mutated(Type<?> type, RandomGenerator random) {
    List<String> texts = all(type);
    String signs = "0123456789 +-.,:/eE{}[]()\"\\=xTZ\t'é";
    var text =
        new ArrayList<>(texts.get(random.nextInt(texts.size())).codePoints().boxed().toList());
    for (int edits = random.nextInt(4); edits > 0; edits--) {
      int at = random.nextInt(text.size() + 1);
      int end = Math.min(text.size(), at + 1 + random.nextInt(2));
      switch (random.nextInt(4)) {
        case 0 -> text.subList(at, end).clear();
        case 1 -> text.addAll(at, List.copyOf(text.subList(at, end)));
        case 2 ->
            text.addAll(
                at,
                texts
                    .get(random.nextInt(texts.size()))
                    .codePoints()
                    .limit(1 + random.nextInt(4))
                    .boxed()
                    .toList());
        default -> text.add(at, signs.codePointAt(random.nextInt(signs.length())));
      }
    }
    return text.stream().map(Character::toString).collect(Collectors.joining());
  }
}
