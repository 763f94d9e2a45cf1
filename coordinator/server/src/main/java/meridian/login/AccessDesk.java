package meridian.login;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.client.MeridianException;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.rights.Grantee;
import meridian.rights.Users;
import meridian.sql.catalog.Replacement;
import meridian.txn.ClientMessage.AccessChanged;
import meridian.txn.ClientMessage.ChangeAccess;
import meridian.txn.ClientMessage.Code;
import meridian.txn.ClientMessage.Refused;
import meridian.txn.ClientMessage.Reply;

/// Answers clients that grant and revoke, as SQL does. It never holds up the node that asks it.
public final class AccessDesk {
  private static final int WAITING_MAX = 16;
  private static final long RETRY_MICROS = 100_000;

  private final UserStore store;
  private final Logins logins;
  private final BiConsumer<NodeId, Reply> answers;
  private final Semaphore places = new Semaphore(WAITING_MAX);

  /// @param answers takes what could not be answered at once, from any thread
  public AccessDesk(UserStore store, Logins logins, BiConsumer<NodeId, Reply> answers) {
    this.store = store;
    this.logins = logins;
    this.answers = answers;
  }

  /// A client that may do so asks.
  ///
  /// @return the answer, if it can be told at once
  public Optional<Reply> on(ChangeAccess request, NodeId client) {
    if (!store.areThereUsers()) {
      return Optional.of(
          refusal(
              request,
              Code.INVALID_ARGUMENT,
              "this cluster has no users, and everybody may do everything: see `meridian admin user --help`"));
    }
    if (!places.tryAcquire()) {
      return Optional.of(
          refusal(request, Code.RESOURCE_EXHAUSTED, "too many change rights: try again"));
    }
    Consumer<JsonObject> audit = logins.auditOf(client, "grants");
    Thread.startVirtualThread(
        () -> {
          try {
            Reply reply = answer(request);
            audit.accept(
                JsonObject.of(
                    "of",
                    request.name(),
                    "changes",
                    request.changes().toString(),
                    "result",
                    reply instanceof Refused refused ? refused.message() : "done"));
            answers.accept(client, reply);
          } finally {
            places.release();
          }
        });
    return Optional.empty();
  }

  private Reply answer(ChangeAccess request) {
    var grantee = new Grantee(request.name());
    try {
      Optional<Replacement> replaced = Replacement.named(request.name());
      if (replaced.isPresent()) {
        store.change(new TableGrantees(replaced.get())::move);
        return new AccessChanged(request.id(), List.of());
      }
      Users after = store.change(users -> grantee.change(users, request.changes()));
      return new AccessChanged(
          request.id(),
          request.changes().stream().map(one -> grantee.access(after, one.prefix())).toList());
    } catch (Users.BadChange wrong) {
      return refusal(request, Code.INVALID_ARGUMENT, String.valueOf(wrong.getMessage()));
    } catch (MeridianException unreachable) {
      // Not UNAVAILABLE, which would promise that nothing has changed.
      return Refused.unconfirmed(request.id(), String.valueOf(unreachable.getMessage()));
    }
  }

  private static Reply refusal(ChangeAccess request, Code code, String why) {
    return new Refused(request.id(), code, why, RETRY_MICROS, Timestamp.ZERO);
  }
}
