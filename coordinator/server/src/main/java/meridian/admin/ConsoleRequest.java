package meridian.admin;

import java.util.Optional;

/// Requests that only the web console sends, as JSON bodies.

public sealed interface ConsoleRequest extends Request {
  /// Requests a page of keys.
  ///
  /// @param prefix the key prefix: text, or a tuple such as `("user", 7)`
  /// @param after the position that the previous page has returned
  record Keys(String prefix, Optional<String> after) implements ConsoleRequest {}

  record Sql(String text) implements ConsoleRequest {}

  /// Triggers one of the workload or fault buttons of `meridian dev`.
  ///
  /// @param id the button; if absent, the buttons are only listed
  record Control(Optional<String> id) implements ConsoleRequest {}
}
