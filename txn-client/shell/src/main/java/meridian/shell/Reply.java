package meridian.shell;

import java.util.Optional;
import meridian.client.Result;
import meridian.txn.ClientMessage;

/// What came of a command.
///
/// @param command its name
/// @param cost what the transaction that it was, or that it ended, has cost
/// @param howRead what is promised of what it shows, if it only read
record Reply(String command, Table table, Optional<Result<?>> cost, String howRead) {
  private static final String STRICT = "read, strictly serializable";

  Reply {
    if (cost.isPresent() && cost.get().regions().contains(ClientMessage.Welcome.LEARNER_REGION)) {
      howRead = "read from a snapshot that may be stale";
    }
  }

  static Reply of(String command, Table table) {
    return new Reply(command, table, Optional.empty(), STRICT);
  }

  static Reply of(String command, Table table, Result<?> cost) {
    return new Reply(command, table, Optional.of(cost), STRICT);
  }
}
