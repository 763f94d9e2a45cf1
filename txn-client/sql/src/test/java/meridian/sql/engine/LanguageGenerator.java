package meridian.sql.engine;

import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.syntax.Token;

/// Writes expressions with random texts in the small languages that values have: dates, intervals,
/// formats, JSON and regular expressions. Most texts follow the grammar, and some nearly do.
final class LanguageGenerator {
  /// The kinds of expressions.
  enum Language {
    TIMES,
    INTERVALS,
    TIME_FORMATS,
    TIME_TEMPLATES,
    NUMBER_FORMATS,
    JSON,
    PATTERNS,
    ADDRESSES
  }

  private static final String TIME_FIELDS =
      "YYYY YYYY MM MM DD DD HH24 HH12 HH MI SS MS US FF2 FF5 SSSS AM p.m. BC a.d. Y,YYY YYY YY Y"
          + " IYYY IY IW ID IDDD Month MON mon Day DY DDD D W WW CC J Q RM rm TZH TZM yyyy dd";

  private final RandomGenerator random;

  LanguageGenerator(RandomGenerator random) {
    this.random = random;
  }

  String query(Language language) {
    return "SELECT "
        + switch (language) {
          case TIMES -> times();
          case INTERVALS -> intervals();
          case TIME_FORMATS ->
              call(
                  "to_char",
                  oneIn(4) ? span() : instant(),
                  quoted(template() + word("_ _ _ OF FMOF")));
          case TIME_TEMPLATES -> templates();
          case NUMBER_FORMATS -> numberFormats();
          case JSON -> jsonCall();
          case PATTERNS -> patterns();
          case ADDRESSES -> quoted(damaged(address(), ":./0f")) + word("::inet ::cidr");
        };
  }

  private String times() {
    return switch (random.nextInt(8)) {
      case 0 ->
          quoted(damaged(oneIn(4) ? day() + " " + clock() : clock(), ":.- t0") + zone())
              + word("::time ::timetz");
      case 1 ->
          quoted(joined(5, " ", () -> either(this::day, this::clock, this::zone, this::datePart)))
              + word("::date ::timestamptz ::timetz");
      case 2 ->
          call(
                  word("extract date_part date_trunc"),
                  quoted(
                      word(
                          "us ms second hour day week quarter decade century millennium epoch julian isoyear doy")),
                  instant())
              .replace("extract", "\"extract\"");
      case 3 ->
          either(
              () -> instant() + word("+ -") + span(),
              () -> call("age", instant(), instant()),
              () -> instant() + "-" + instant());
      default ->
          quoted(
                  damaged(
                      day()
                          + (oneIn(4) ? "" : word("␣ ␣ T ␣at␣") + clock() + zone())
                          + word("_ _ _ _ _ ␣BC ␣ad"),
                      ":.-/ t0,"))
              + word("::date ::timestamp ::timestamptz ::timestamptz");
    };
  }

  private String day() {
    String year = word("2025 2025 2024 1999 99 05 70 0001 0 4714 12345");
    String month = oneIn(3) ? word("Jan february MAR sept Nov") : word("1 02 03 11 12 13");
    String day = word("1 02 9 09 13 28 29 31");
    String separator = word("- - / . ␣ ,␣ _");
    return word("_ _ _ _ _ _ Mon␣ thursday,␣")
        + either(
            () -> String.join(separator, year, month, day),
            () -> String.join(separator, year, month, day),
            () -> String.join(separator, month, day, year),
            () -> String.join(separator, day, month, year),
            () ->
                word(
                    "20250309 251102 2025.068 2024-366 J2460744 J2460744.25 today tomorrow yesterday"));
  }

  private String datePart() {
    return word("1 12 31 99 123 2025 040506 Jan dec t j bc pm dst sat allballs 1.5 .5 on");
  }

  private String clock() {
    String separator = word(": : : : _");
    return word("00 01 02 2 12 13 23 24")
        + separator
        + word("00 00 30 59 60")
        + (oneIn(3) ? "" : separator + word("00 00 07 59 60"))
        + word("_ _ _ .5 .1234565 .9999999 .")
        + word("_ _ _ _ am ␣PM");
  }

  private String zone() {
    return word(
        "_ _ _ Z +00 -08 +5:30 ␣-0330 +15:59:59 +16 ␣PST ␣edt ␣UTC ␣MET␣DST ␣Europe/Berlin ␣america/new_york ␣Japan ␣GMT+3 ␣Etc/GMT+5 ␣abc-2:30 ␣No/Where");
  }

  private String instant() {
    long seconds =
        oneIn(3)
            ? random.nextLong(-200_000_000_000L, 300_000_000_000L)
            : random.nextLong(0, 2_000_000_000);
    return "(to_timestamp("
        + seconds
        + ") + interval '"
        + random.nextInt(1_000_000)
        + " us')"
        + word("_ ::timestamp");
  }

  private String span() {
    return "interval '%d mons %d days %d us'".formatted(scaled(12), scaled(12), scaled(42));
  }

  private long scaled(int bits) {
    return oneIn(4) ? 0 : random.nextLong() >> (63 - random.nextInt(bits));
  }

  private String intervals() {
    Supplier<String> number =
        () ->
            word("_ _ _ - +")
                + word("0 1 2 12 59 100 1.5 0.333 .25 7.0000005 2147483647 99999999999");
    Supplier<String> quantity =
        () ->
            number.get()
                + word("␣ ␣ _")
                + word(
                    "us ms s seconds min m hours h day d weeks mon months y years decade c mil qtr");
    Supplier<String> standard =
        () -> word("_ _ - +") + word("1-2 0-11 1-12 3 4:05 4:05:06.7 100:00 5:06.7 1:60");
    String text =
        either(
            () ->
                word("_ _ @␣")
                    + joined(4, " ", oneIn(2) ? quantity : () -> either(quantity, standard))
                    + word("_ _ _ ␣ago"),
            () -> joined(3, " ", standard),
            () ->
                "P"
                    + joined(3, "", () -> number.get() + word("Y M W D"))
                    + (oneIn(2) ? "" : "T" + joined(3, "", () -> number.get() + word("H M S"))),
            () ->
                "P"
                    + word("_ 1 0001-02 1-2-3.5 00010203 00010203.5 1e2D")
                    + word("_ T T4 T04:05 T4:5:6.5 T040506 T040506.7"));
    return switch (random.nextInt(6)) {
      case 0 -> span() + word("* /") + " " + (random.nextInt(-3000, 3000) / 100.0) + "::float8";
      case 1 -> call(word("justify_hours justify_days justify_interval"), span());
      default ->
          "interval "
              + quoted(damaged(text, ":.- 1"))
              + word(
                  "_ _ _ _ _ ␣year ␣month ␣day ␣hour ␣minute ␣second(1) ␣day␣to␣hour ␣hour␣to␣minute ␣minute␣to␣second");
    };
  }

  private String template() {
    return word("_ _ _ _ _ FX")
        + joined(
            5,
            "",
            () ->
                word("_ _ _ _ _ FM TM")
                    + word(TIME_FIELDS)
                    + word("_ _ _ _ _ _ th TH")
                    + word("_ - - ␣ ␣ : / ␣␣ \"x\" T \\\""));
  }

  /// Reads what the same template wrote, or something near it.
  private String templates() {
    String template =
        oneIn(3)
            ? word("YYYY-MM-DD YYYYMMDD DD␣Mon␣YY IYYY-IW-ID YYYY-DDD") + " " + template()
            : template();
    String written = call("to_char", instant(), quoted(template));
    String text =
        either(
            () -> written,
            () -> written,
            () ->
                "overlay(%s placing %s from %d for %d)"
                    .formatted(
                        written,
                        quoted(word("_ ␣ ␣␣ - + 0 9 x")),
                        1 + random.nextInt(10),
                        random.nextInt(2)),
            () -> quoted(joined(4, word("- ␣ _"), this::datePart)));
    return call(word("to_date to_timestamp to_timestamp"), text, quoted(template));
  }

  private String numberFormats() {
    Supplier<String> digits = () -> joined(5, "", () -> word("9 9 9 9 0 , G"));
    String format =
        oneIn(5)
            ? joined(
                6, "", () -> word("9 9 0 . , S MI PL SG PR FM TH th V L B C RN EEEE ␣ \"a\" x"))
            : word("_ _ FM")
                + word("_ _ _ _ S MI PL SG L")
                + (oneIn(8) ? "" : digits.get())
                + (oneIn(3) ? "" : word(". . D V") + (oneIn(8) ? "" : digits.get()))
                + word("_ _ _ _ _ S MI PR th EEEE ␣x");
    String number =
        word("_ -")
            + (oneIn(3)
                ? word("0 0.5 0.05 0.999 1 10 99.995 1e20 1e-20")
                : Math.abs(scaled(20)) + word("_ .5 .25 .10 .004 .987654321"));
    String value =
        oneIn(40)
            ? word("'NaN' 'Infinity' '-Infinity'") + word("::numeric ::float8")
            : "(" + number + ")" + word("_ _ ::numeric ::float8 ::float4 ::int4 ::int8");
    String written = call("to_char", value, quoted(format));
    return either(
        () -> written,
        () -> written,
        () ->
            call(
                "to_number",
                oneIn(2) ? written : quoted(damaged(number, " ,-+<$é")),
                quoted(format)));
  }

  private String jsonCall() {
    String type = word("json jsonb");
    String value = quoted(json(3)) + "::" + type;
    Supplier<String> tree = () -> quoted(json(random.nextInt(3))) + "::jsonb";
    String path =
        quoted("{" + joined(3, ",", () -> word("a a b é 0 0 1 -1 -3 7")) + "}") + "::text[]";
    return switch (random.nextInt(8)) {
      case 0, 1 -> quoted(damaged(json(3), "{}[],:\"\\u0e.- \té")) + "::" + type;
      case 2 -> value + word("#> #>>") + path;
      case 3 -> tree.get() + word("@> <@ < = ||") + tree.get();
      case 4 ->
          call(word("jsonb_set jsonb_insert"), tree.get(), path, tree.get(), word("true false"));
      case 5 -> tree.get() + word("#- - ?| ?&") + path;
      case 6 ->
          call(
              type
                  + word(
                      "_strip_nulls _each _each_text _array_elements _array_elements_text _object_keys"),
              value);
      default ->
          "* FROM %s_to_record(%s) AS t(a %s)"
              .formatted(
                  type,
                  quoted("{\"a\":" + json(2) + "}"),
                  word("text text[] json jsonb jsonb[] numeric numeric[] bool varchar(2)"));
    };
  }

  private String json(int depth) {
    Supplier<String> blank = () -> word("_ _ _ ␣");
    return blank.get()
        + switch (depth == 0 ? 0 : random.nextInt(5)) {
          case 0 ->
              word(
                  "null null true false 0 1 1.0 -0 2e1 -1.5E-2 \"a\" \"b\" \"\" \"1\" \"\\u00e9\\t\" \"😀\\ud83d\\ude00\" [] {}");
          case 1, 2 -> "[" + joined(3, ",", () -> json(depth - 1)) + "]";
          default ->
              "{"
                  + joined(
                      3,
                      ",",
                      () ->
                          word("\"a\" \"a\" \"b\" \"é\" \"aa\" \"0\"")
                              + blank.get()
                              + ":"
                              + json(depth - 1))
                  + "}";
        }
        + blank.get();
  }

  private String patterns() {
    String text = quoted(joined(9, "", () -> word("a a a a b b b c A ␣ 1 é É 😀 - \n")));
    if (oneIn(10)) {
      return call(
          "substring",
          text,
          quoted(
              joined(6, "", () -> word("% % __ a b #\" #\" (a|b) * + [ab] [^a] [] ] . #% \\ {2}"))),
          "'#'");
    }
    String pattern = quoted(oneIn(5) ? damaged(pattern(1), "()[]{}\\-^?*,:=.1x#") : pattern(2));
    String flags = word("_ _ _ _ i n p w x");
    return either(
        () -> call("regexp_match", text, pattern, quoted(flags)),
        () -> call("regexp_matches", text, pattern, quoted(flags + "g")),
        () -> call("regexp_replace", text, pattern, "'<\\&|\\1|\\2>'", quoted(flags + "g")),
        () -> call(word("regexp_like regexp_split_to_array"), text, pattern, quoted(flags)));
  }

  private String pattern(int depth) {
    return joined(oneIn(3) ? 3 : 1, "|", () -> oneIn(20) ? "" : joined(3, "", () -> piece(depth)));
  }

  private String piece(int depth) {
    if (oneIn(10)) {
      return (depth > 0 && oneIn(2))
          ? word("(?= (?! (?<= (?<!") + pattern(depth - 1) + ")"
          : word("^ $ \\m \\M \\y \\Y \\A \\Z");
    }
    String atom =
        (depth > 0 && oneIn(2))
            ? word("( ( ( (?:") + pattern(depth - 1) + ")"
            : oneIn(3)
                ? word(
                    "\\w \\W \\d \\s \\S [^a] [a-c] [[:upper:]] [^[:alpha:]-] [\\dé] é \\x61 \\n \\1")
                : word("a a b b . . [ab]");
    return atom
        + (oneIn(2) ? "" : word("* * + + ? {2} {0,2} {1,2} {2,} {1,1} {0}") + word("_ _ ?"))
        + (atom.endsWith(")") && oneIn(12) ? "\\1" : "");
  }

  private String address() {
    return either(
            () -> joined(4, ".", () -> word("0 0 1 10 128 192 224 255 256 010")),
            () ->
                joined(3, ":", () -> word("0 1 db8 FFFF"))
                    + "::"
                    + word("_ _ 1 0:1 ffff:192.0.2.1"),
            () ->
                word("0:0 1:0 ::0")
                    + ":0:"
                    + word("0 1")
                    + ":0:"
                    + word("0 ffff")
                    + word(":0:0 :0:1 :1:0 :192.0.2.1"))
        + word("_ _ /0 /8 /9 /24 /32 /33 /64 /128 /129");
  }

  /// Now and then, deletes a character or inserts one of `signs`.
  private String damaged(String text, String signs) {
    if (!oneIn(3) || text.isEmpty()) {
      return text;
    }
    int at = text.offsetByCodePoints(0, random.nextInt(text.codePointCount(0, text.length())));
    String rest =
        oneIn(2)
            ? text.substring(text.offsetByCodePoints(at, 1))
            : signs.charAt(random.nextInt(signs.length())) + text.substring(at);
    return damaged(text.substring(0, at) + rest, signs);
  }

  private static String call(String name, String... arguments) {
    return name + "(" + String.join(", ", arguments) + ")";
  }

  private static String quoted(String text) {
    return Token.literal(text);
  }

  /// Picks one of the words, in which `␣` is a blank. The word `_` is empty.
  private String word(String words) {
    List<String> all = List.of(words.split(" ", -1));
    String word = all.get(random.nextInt(all.size()));
    return word.equals("_") ? "" : word.replace('␣', ' ');
  }

  @SafeVarargs
  private String either(Supplier<String>... choices) {
    return choices[random.nextInt(choices.length)].get();
  }

  private String joined(int most, String separator, Supplier<String> item) {
    return Stream.generate(item)
        .limit(1 + random.nextInt(most))
        .collect(Collectors.joining(separator));
  }

  private boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }
}
