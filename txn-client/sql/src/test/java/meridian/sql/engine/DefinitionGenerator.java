package meridian.sql.engine;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.syntax.Lexer;

/// Makes scripts of schema changes and inserts. The names come from small pools, so that most
/// statements meet existing objects, and many depend on each other.
final class DefinitionGenerator {
  static final List<String> RELATIONS = List.of("t", "u", "s.t", "v", "w", "m");

  private static final Pattern SYMBOL = Pattern.compile("<(\\w+)>");
  private static final Map<String, List<String>> GRAMMAR = grammar();

  private final SplittableRandom random;

  DefinitionGenerator(long seed) {
    random = new SplittableRandom(seed);
  }

  /// A line that ends with a colon names the symbol whose alternatives follow.
  private static Map<String, List<String>> grammar() {
    var grammar = new HashMap<String, List<String>>();
    List<String> alternatives = new ArrayList<>();
    for (String line : DefinitionJudgeTest.lines("grammar.txt")) {
      if (line.endsWith(":")) {
        alternatives = new ArrayList<>();
        grammar.put(line.substring(0, line.length() - 1), alternatives);
      } else {
        alternatives.addAll(
            List.of(line.split(" ¦ ", -1)).stream()
                .map(one -> one.replace("∅", "").strip())
                .toList());
      }
    }
    return grammar;
  }

  List<String> script(int length) {
    return Stream.concat(
            requireNonNull(GRAMMAR.get("start")).stream(),
            Collections.nCopies(length, "<statement>").stream())
        .map(this::expand)
        .toList();
  }

  /// Returns a script in which each statement after the first few has one token removed, repeated
  /// or replaced by another of the script.
  List<String> damagedScript(int length) {
    List<String> script = script(length);
    List<String> words = script.stream().flatMap(sql -> tokens(sql).stream()).toList();
    var damaged = new ArrayList<>(script.subList(0, script.size() - length));
    for (String sql : script.subList(damaged.size(), script.size())) {
      var tokens = new ArrayList<>(tokens(sql));
      int at = 1 + random.nextInt(tokens.size() - 1);
      switch (random.nextInt(3)) {
        case 0 -> tokens.remove(at);
        case 1 -> tokens.add(at, tokens.get(at));
        default -> tokens.set(at, words.get(random.nextInt(words.size())));
      }
      damaged.add(sql.matches("(INSERT|UPDATE|DELETE|SET) .*") ? sql : String.join(" ", tokens));
    }
    return damaged;
  }

  private static List<String> tokens(String sql) {
    return Lexer.tokens(sql).stream()
        .map(token -> sql.substring(token.start(), token.end()))
        .filter(text -> !text.isEmpty())
        .toList();
  }

  private String expand(String text) {
    return SYMBOL
        .matcher(text)
        .replaceAll(
            symbol -> {
              List<String> alternatives =
                  requireNonNull(GRAMMAR.get(symbol.group(1)), symbol.group(1));
              return Matcher.quoteReplacement(
                  expand(alternatives.get(random.nextInt(alternatives.size()))));
            });
  }
}
