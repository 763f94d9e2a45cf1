package meridian.client;

import java.util.Optional;

/// Keeps a client with the first organization of a federation that answers it. Transaction ids
/// belong to one organization, so another would commit a resent transaction a second time.
final class MemberPin {
  /// What a server outside any federation counts as.
  static final String NO_MEMBER = "an ordinary cluster";

  private Optional<String> pinned = Optional.empty();
  private String advice = "";

  /// Pins the first member, and returns whether this is that one.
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

  /// A suffix for connection errors, which says why there is no failover; usually empty.
  String advice() {
    return advice;
  }
}
