package meridian.simulate;

import java.util.Set;
import meridian.model.TxnId;

/// Checks what clients tell their applications against what has happened.

interface ClientClaims {
  /// A client makes one request under some ids, one for each attempt; it adds them as it goes.
  void takesEffectOnce(Set<TxnId> attempts);

  /// A client has told its application that a request did not happen.
  default void takesNoEffect(Set<TxnId> attempts) {
    attempts.forEach(id -> checkClient(id, false));
  }

  /// A client was told that an attempt strayed. Its workload checks that it wrote nothing.
  void strayed(TxnId id);

  /// A client was told the outcome of an attempt.
  void checkClient(TxnId id, boolean committed);
}
