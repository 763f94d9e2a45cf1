package meridian.admin;

import java.util.Optional;

/// Requests that only the web console sends, as JSON bodies.

public sealed interface ConsoleRequest extends Request {
  /// @param prefix text, or a tuple such as `("user", 7)`
  /// @param after the hexadecimal last key of the previous page
  record Keys(String prefix, Optional<String> after) implements ConsoleRequest {}

  record Sql(String text) implements ConsoleRequest {}

  /// @param id names a control of `meridian dev`; without it, the controls are only listed
  record Control(Optional<String> id) implements ConsoleRequest {}
}
