package meridian.sql.h2.function;

import java.sql.Connection;
import java.util.Optional;
import java.util.function.Function;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// The functions of queries, for the tables that are defined through a gateway. Under their own
/// names, a table would get their frozen variants.
final class TableLibrary {
  private TableLibrary() {}

  static void register() {
    add("scalar_text", in -> TextFunctions.text(in.get(0), rest(in, 1)));
    add("to_char", in -> FormatFunctions.toChar(connection(in), in.get(0), rest(in, 1)));
    add("to_date", in -> FormatFunctions.toDate(connection(in), in.get(0), in.get(1)));
    add("to_timestamp", in -> FormatFunctions.toTimestamp(connection(in), in.get(0), in.get(1)));
    add("regexp_like", in -> RegexFunctions.regexpLike(in.get(0), in.get(1), rest(in, 2)));
    add(
        "regexp_replace",
        in -> RegexFunctions.regexpReplace(in.get(0), in.get(1), in.get(2), rest(in, 3)));
    add("regexp_substr", in -> RegexFunctions.regexpSubstr(in.get(0), in.get(1), rest(in, 2)));
  }

  private static void add(String name, Function<Arguments, @Nullable Object> body) {
    Library.strict(name, in -> Optional.ofNullable(body.apply(in)));
  }

  private static Connection connection(Arguments in) {
    return in.session().createConnection(false);
  }

  private static Value[] rest(Arguments in, int first) {
    return in.values().stream().skip(first).toArray(Value[]::new);
  }
}
