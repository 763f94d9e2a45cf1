package meridian.sql.routine;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import meridian.sql.syntax.Fragment;
import meridian.sql.syntax.FunctionTypes;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import org.h2.value.Value;

/// A statement in which parameters hold the values of variables. Each name stays in the text beside
/// its parameter, since only the binder knows whether it is also a column or an alias.
final class Substitution {
  /// Only the system catalogs know the OID of a name. Elsewhere, the name is used.
  private static final Pattern READS_CATALOGS = Pattern.compile("(?i)\\bpg_(?!notify)");

  private final Fragment source;
  private final StringBuilder sql = new StringBuilder();
  private final List<Value> parameters = new ArrayList<>();

  /// A variable keeps its parameter, so that GROUP BY recognizes a repeated expression.
  private final IdentityHashMap<Datum.Scalar, Integer> numbers = new IdentityHashMap<>();

  Substitution(Fragment source, Variables variables, boolean prefersColumns) throws SQLException {
    this.source = source;
    int copied = 0;
    for (Fragment.Reference reference : SqlError.checked(source.sql(), source::references)) {
      Optional<Datum> value = variables.find(reference.parts()).map(Variables.Slot::value);
      boolean isNumbered = source.sql().charAt(reference.start()) == '$';
      if (value.isEmpty() && isNumbered) {
        throw new SQLException("there is no parameter " + reference.parts().getFirst(), "42P02");
      }
      if (value.isEmpty()) {
        continue;
      }
      if (isNumbered) {
        sql.append(source.sql(), copied, reference.start()).append('(' + whole(value.get()) + ')');
      } else if (!reference.isStar()) {
        sql.append(source.sql(), copied, reference.end())
            .append(" MERIDIAN_VARIABLE(" + prefersColumns + ", " + whole(value.get()) + ")");
      } else if (value.get() instanceof Datum.Composite row) {
        sql.append(source.sql(), copied, reference.start()).append('(' + record(row) + ").*");
      } else {
        continue;
      }
      copied = reference.end();
      if (value.get() instanceof Datum.Scalar name && name.type().startsWith("reg")) {
        String cast = "::" + name.type(); // as in `TG_RELID::regclass`
        copied +=
            source.sql().regionMatches(true, copied, cast, 0, cast.length()) ? cast.length() : 0;
      }
    }
    sql.append(source.sql(), copied, source.sql().length());
  }

  Host.Rows runOn(Host host) throws SQLException {
    return host.run(sql.toString(), parameters);
  }

  private String whole(Datum value) {
    return switch (value) {
      case Datum.Scalar scalar -> scalar(scalar);
      case Datum.Composite row when row.fields().isEmpty() -> "NULL";
      // The parameter keeps H2 from reducing it to a NULL without a type.
      case Datum.Composite row when row.isNull() ->
          "CASE WHEN " + scalar(Datum.Scalar.of(false)) + " THEN " + record(row) + " END";
      case Datum.Composite row -> record(row);
    };
  }

  private String record(Datum.Composite row) {
    var fields = new StringJoiner(", ", "MERIDIAN_RECORD(", ")");
    for (int i = 0; i < row.fields().size(); i++) {
      fields.add(Token.literal(row.names().get(i))).add(scalar(row.fields().get(i)));
    }
    return fields.toString();
  }

  private String scalar(Datum.Scalar value) {
    if (numbers.putIfAbsent(value, parameters.size() + 1) == null) {
      parameters.add(value.value());
    }
    String parameter = "$" + numbers.get(value);
    String type = value.type();
    if (type.equals(Datum.Scalar.ARGUMENTS)) {
      return "MERIDIAN_FROM_ZERO(" + parameter + "::text[])";
    }
    if (type.startsWith("reg") && READS_CATALOGS.matcher(source.sql()).find()) {
      return parameter + "::" + type;
    }
    return type.isEmpty() ? parameter : parameter + "::" + FunctionTypes.passedAs(type);
  }
}
