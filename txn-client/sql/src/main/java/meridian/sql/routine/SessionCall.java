package meridian.sql.routine;

import java.sql.SQLException;
import java.util.List;
import meridian.sql.catalog.Definition;
import meridian.sql.syntax.FunctionTypes;
import meridian.sql.syntax.Token;
import org.h2.value.Value;

/// Ends a statement that only selects the call of a function which may change the schema. That
/// cannot happen within a running statement, so the session makes the call as it would run DO.
public final class SessionCall extends SQLException {
  private static final long serialVersionUID = 1;
  private final transient Definition.Routine function;
  private final transient List<Value> arguments;
  private final String label;

  /// @param label the name of the statement's column
  public SessionCall(Definition.Routine function, List<Value> arguments, String label) {
    super(
        "calling " + function.signature() + " here is not supported: select it by itself", "0A000");
    this.function = function;
    this.arguments = arguments;
    this.label = label;
  }

  public Value run(CallStack stack, Host host) throws SQLException {
    return stack.call(host, function, arguments);
  }

  /// Returns the query that turns the function's value, as `$1`, into the statement's result.
  public String result() {
    return "SELECT $1::%s AS %s"
        .formatted(FunctionTypes.passedAs(function.source().result()), Token.quoted(label));
  }
}
