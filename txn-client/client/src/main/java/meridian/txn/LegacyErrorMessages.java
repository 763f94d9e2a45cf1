package meridian.txn;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.model.ErrorReason;
import meridian.model.Key;

/// Interprets the error messages of servers of earlier releases, whose refusals carry no
/// [ErrorReason]. No other client code may depend on the text of an error.
public final class LegacyErrorMessages {
  /// A denied access to a binary key.
  ///
  /// @param verb `read` or `write`
  public record Denial(String user, String verb, Key key) {}

  private static final Pattern DENIAL =
      Pattern.compile("user (\\S+) may not (\\w+) \\[?0x((?:\\p{XDigit}{2})+)");

  private static final Pattern MEMBER_DENIAL =
      Pattern.compile("key 0x((?:\\p{XDigit}{2})+)[^:]*: (\\S+) may not write");

  private LegacyErrorMessages() {}

  /// The details in a `PERMISSION_DENIED` message, for display only. Servers keep this wording for
  /// released clients.
  public static Optional<Denial> denial(String message) {
    Matcher found = DENIAL.matcher(message);
    return found.find()
        ? Optional.of(
            new Denial(
                found.group(1), found.group(2), Key.wrap(HexFormat.of().parseHex(found.group(3)))))
        : Optional.empty();
  }

  /// Like [#denial], for the rights of a federation's member.
  public static Optional<Denial> memberDenial(String message) {
    Matcher found = MEMBER_DENIAL.matcher(message);
    return found.find()
        ? Optional.of(
            new Denial(found.group(2), "write", Key.wrap(HexFormat.of().parseHex(found.group(1)))))
        : Optional.empty();
  }
}
