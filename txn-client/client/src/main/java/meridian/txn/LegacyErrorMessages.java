package meridian.txn;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.txn.ClientMessage.Code;

/// Interprets the error messages of servers of earlier releases, whose refusals carry no
/// [ErrorReason]. No other client code may depend on the text of an error.
public final class LegacyErrorMessages {
  /// A denied access to a binary key.
  ///
  /// @param verb `read` or `write`
  public record Denial(String user, String verb, Key key) {}

  private record Rule(Code code, Pattern start, ErrorReason reason) {}

  private static final Pattern DENIAL =
      Pattern.compile("user (\\S+) may not (\\w+) \\[?0x((?:\\p{XDigit}{2})+)");

  private static final Pattern MEMBER_DENIAL =
      Pattern.compile("key 0x((?:\\p{XDigit}{2})+)[^:]*: (\\S+) may not write");

  private static final List<Rule> RULES =
      List.of(
          invalid("the directory has not confirmed the change", ErrorReason.OUTCOME_UNKNOWN),
          invalid("user \\S+ may (not|call) ", ErrorReason.PERMISSION_DENIED),
          invalid(
              "this cluster has users|the \\w+ of user \\S+ expired", ErrorReason.UNAUTHENTICATED),
          invalid("there is no (procedure|version|user|role) ", ErrorReason.NOT_FOUND),
          invalid(
              ".*(, the limit is |, which is the limit| has at most )", ErrorReason.LIMIT_EXCEEDED),
          // Some releases send these UNAVAILABLE messages even if the change may have committed.
          new Rule(
              Code.UNAVAILABLE,
              Pattern.compile(
                  "the (directory, where procedures are,|users, settings and procedures) cannot be"),
              ErrorReason.OUTCOME_UNKNOWN));

  private LegacyErrorMessages() {}

  private static Rule invalid(String start, ErrorReason reason) {
    return new Rule(Code.INVALID_ARGUMENT, Pattern.compile(start), reason);
  }

  /// Infers the error reason from a refusal's code and message. Used when the refusal carries no
  /// reason that this release knows.
  public static ErrorReason infer(Code code, String message) {
    return RULES.stream()
        .filter(rule -> rule.code() == code && rule.start().matcher(message).lookingAt())
        .map(Rule::reason)
        .findFirst()
        .orElseGet(code::defaultReason);
  }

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
