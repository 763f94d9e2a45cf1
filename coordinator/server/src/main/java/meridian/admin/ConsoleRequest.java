package meridian.admin;

import java.util.Optional;

/// Requests that only the web console sends, as JSON bodies.

public sealed interface ConsoleRequest extends Request {
  /// Requests a page of keys.
  ///
  /// @param prefix the key prefix: text, hexadecimal, a tuple, or the name of an SQL key
  /// @param after the position that the previous page has returned
  record Keys(String prefix, Optional<String> after) implements ConsoleRequest {}

  /// Requests the whole value of a key that a page has listed.
  record Value(String position) implements ConsoleRequest {}

  /// Ends the session of a ticket.
  record Logout(String ticket) implements ConsoleRequest {}

  record Sql(String text) implements ConsoleRequest {}

  /// Triggers one of the workload or fault buttons of `meridian dev`.
  ///
  /// @param id the button; if absent, the buttons are only listed
  record Control(Optional<String> id) implements ConsoleRequest {}
}
