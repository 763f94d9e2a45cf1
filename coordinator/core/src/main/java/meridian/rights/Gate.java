package meridian.rights;

import java.util.Optional;
import meridian.model.NodeId;
import meridian.txn.ClientMessage;

/// Lets requests of clients pass, or refuses them.
public interface Gate {
  /// Lets everything pass, as in a cluster without users.
  Gate OPEN = (client, request) -> Optional.empty();

  /// Why a request is refused, if it is.
  Optional<Refusal> refusal(NodeId client, ClientMessage.Request request);

  /// Why something is refused.
  ///
  /// @param code whether another coordinator may do better
  /// @param why for people
  record Refusal(ClientMessage.Code code, String why) {}
}
