package meridian.client;

import java.util.Optional;

/// In a federation, restricts a client to the servers of the first organization that answers it. An
/// organization cannot recognize transactions that were submitted through another, so a transaction
/// resent to a different organization could commit twice.
final class OrganizationPin {
  /// The member name used for a server outside any federation.
  static final String NO_MEMBER = "an ordinary cluster";

  private Optional<String> pinned = Optional.empty();
  private String advice = "";

  /// Pins the first member seen, and returns whether `member` is the pinned one.
  boolean admit(String member) {
    String first = pinned.orElse(member);
    pinned = Optional.of(first);
    if (!first.equals(member)) {
      advice =
          "; this client uses %s, and refuses %s: list the servers of one organization only"
              .formatted(first, member);
    }
    return first.equals(member);
  }

  /// Returns a suffix for connection errors that explains a refused failover, or an empty string.
  String advice() {
    return advice;
  }
}
