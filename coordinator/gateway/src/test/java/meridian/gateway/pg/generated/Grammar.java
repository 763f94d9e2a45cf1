package meridian.gateway.pg.generated;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Generates typed statements from `signatures.txt` and from `forms.txt`, which explains the
/// notation.
final class Grammar {
  static final Pattern PLACE = Pattern.compile("«(.*?)»");
  static final int ROWS = 7;

  private static final Pattern CHOICE = Pattern.compile("‹(.*?)›");
  private static final Pattern SIGNATURE = Pattern.compile("(.+?) \\((.*?)\\) ([^ /]+).*");

  /// The functions that have effects, or whose names only the binder uses.
  private static final Pattern OMITTED =
      Pattern.compile("pg_.*|bytea_.*|.*>jsonb|\\[:]|position|similar_to_escape");

  /// The literals of each type.
  private final Map<String, List<String>> values = new LinkedHashMap<>();

  private final Map<String, List<String>> choices = new LinkedHashMap<>();

  /// The templates by the type of their result.
  private final Map<String, List<String>> forms = new LinkedHashMap<>();

  Grammar() throws IOException {
    for (String line : lines(Grammar.class, "forms.txt")) {
      String[] words = line.split(" ", 4);
      List<String> items = List.of(words[3].split(" ¦ "));
      switch (words[0]) {
        case "type" -> values.put(words[1], items);
        case "choice" -> choices.put(words[1], items);
        case "form" -> items.forEach(template -> add(words[1], template));
        default -> throw new IllegalArgumentException(line);
      }
    }
    lines(Grammar.class, "signatures.txt").forEach(this::addSignature);
    choices.put("arguments", List.of(columns("%1$s", ", ")));
    choices.put("parameters", List.of(columns("%1$s %2$s", ", ")));
    choices.put("variables", List.of(columns("%1$s %2$s := new.%1$s;", " ")));
  }

  static List<String> lines(Class<?> owner, String resource) throws IOException {
    try (InputStream in = owner.getResourceAsStream(resource)) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("--"))
          .toList();
    }
  }

  private void add(String result, String template) {
    String variable = result.replace("[]", "");
    if (choices.containsKey(variable)) {
      choices
          .get(variable)
          .forEach(type -> add(result.replace(variable, type), template.replace(variable, type)));
    } else {
      forms.computeIfAbsent(result, _ -> new ArrayList<>()).add(template);
    }
  }

  private void addSignature(String line) {
    Matcher parts =
        SIGNATURE.matcher(
            line.replaceAll("\\bjson(?=\\b|_)", "jsonb").replaceAll("\\b(T|any)\\b", "@E"));
    if (!parts.matches()) {
      throw new IllegalArgumentException(line);
    }
    List<String> types = List.of(parts.group(2).replace("...", "").split(", "));
    if (!types.stream().allMatch(type -> type.startsWith("@") || values.containsKey(type))) {
      return; // a function of the system catalogs
    }
    List<String> places = types.stream().map(type -> "«" + type + "»").toList();
    for (String name : parts.group(1).split(" ", -1)) {
      if (!OMITTED.matcher(name).matches()) {
        // A large count would only exhaust the memory.
        add(
            parts.group(3),
            call(name, places)
                .replace("«int4»", name.matches("repeat|.pad") ? "‹small›" : "«int4»"));
        if (parts.group(2).endsWith("...") && !name.endsWith("pad")) {
          add(parts.group(3), call(name, places.subList(0, places.size() - 1)));
        }
      }
    }
  }

  private static String call(String name, List<String> places) {
    return Character.isLetter(name.charAt(0))
        ? name + "(" + String.join(", ", places) + ")"
        : (places.size() > 1 ? places.getFirst() + " " : "") + name + " " + places.getLast();
  }

  /// The statements that create the table `t`. It has two columns of each type, and indexes on the
  /// first ones.
  List<String> schema() {
    List<String> types = values.keySet().stream().filter(Grammar::hasColumns).toList();
    var statements = new ArrayList<>(List.of("create type mood as enum ('sad', 'ok', 'glad')"));
    statements.add("create table t(" + columns("%1$s %2$s", ", ") + ", primary key (id))");
    choices.get("@I").forEach(type -> statements.add("create index on t(\"a " + type + "\")"));
    for (int id = 0; id < ROWS; id++) {
      var row = new ArrayList<String>();
      for (String type : types) {
        int shift = id + row.size();
        row.addAll(List.of(stored(type, shift), stored(type, shift * shift + 1)));
      }
      statements.add("insert into t values (" + id + ", " + String.join(", ", row) + ")");
    }
    return statements;
  }

  /// Formats the name and the type of each column of `t`.
  private String columns(String format, String separator) {
    var all = new ArrayList<>(List.of(format.formatted("id", "int")));
    for (String type : values.keySet().stream().filter(Grammar::hasColumns).toList()) {
      all.add(format.formatted("\"a " + type + '"', type));
      all.add(format.formatted("\"b " + type + '"', type));
    }
    return String.join(separator, all);
  }

  private static boolean hasColumns(String type) {
    return !type.equals("interval");
  }

  private String stored(String type, int number) {
    List<String> all = values.get(type);
    return number % ROWS == 3 ? "null" : all.get(number % ROWS % all.size());
  }

  /// Returns a form whose operands are nested at most `depth` times.
  Term.Form form(String type, int depth, RandomGenerator random) {
    Term.Form form = filled(pick(forms.get(type), random), depth, random);
    return values.containsKey(type)
        ? new Term.Form("(" + form.template() + ")", form.operands())
        : form;
  }

  boolean hasType(String type) {
    return values.containsKey(type);
  }

  /// Makes a template's choices, and generates its operands.
  Term.Form filled(String written, int depth, RandomGenerator random) {
    String template = written;
    while (template.contains("‹")) {
      template =
          CHOICE
              .matcher(template)
              .replaceAll(
                  found ->
                      Matcher.quoteReplacement(
                          pick(
                              choices.getOrDefault(
                                  found.group(1), List.of(found.group(1).split(";", -1))),
                              random)));
    }
    for (var choice : choices.entrySet()) {
      if (choice.getKey().startsWith("@") && template.contains(choice.getKey())) {
        template = template.replace(choice.getKey(), pick(choice.getValue(), random));
      }
    }
    return new Term.Form(
        template,
        PLACE
            .matcher(template)
            .results()
            .map(place -> operand(place.group(1), depth, random))
            .toList());
  }

  private Term operand(String place, int depth, RandomGenerator random) {
    String type = place.replaceFirst("^[?!]", "");
    if (depth > 0 && !place.startsWith("!") && random.nextInt(4) > 0) {
      return form(type, depth - 1, random);
    }
    if (hasColumns(type) && random.nextInt(5) > 1) {
      return new Term.Form((random.nextBoolean() ? "\"a " : "\"b ") + type + '"', List.of());
    }
    var literal =
        new Term.Literal(random.nextInt(12) == 0 ? "null" : pick(values.get(type), random));
    return place.startsWith("?") ? literal : new Term.Form("(«»::" + type + ")", List.of(literal));
  }

  private static String pick(List<String> items, RandomGenerator random) {
    return items.get(random.nextInt(items.size()));
  }
}
