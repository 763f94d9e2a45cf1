package meridian.server.auth;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.directory.ChangeRefusedException;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.rights.Grantee;
import meridian.rights.RightsChecker;
import meridian.rights.Users;
import meridian.sql.catalog.TableReplacement;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.AccessChanged;
import meridian.txn.ClientMessage.ChangeAccess;
import meridian.txn.ClientMessage.Reply;

/// Handles one client's request to grant, revoke or show rights, and audits it.
public final class GrantRequestHandler {
  private final UserStore store;
  private final Consumer<JsonObject> audit;

  /// Looks up the client's user at once, since the client may disconnect before the answer.
  public GrantRequestHandler(UserStore store, LoginService logins, NodeId client) {
    this.store = store;
    this.audit = logins.auditOf(client, "grants");
  }

  /// Blocks until the directory has answered.
  public Reply answer(ChangeAccess request) throws ChangeRefusedException {
    if (!store.areThereUsers()) {
      return ClientMessage.Refused.of(request.id(), RightsChecker.NO_USERS, 0, Timestamp.ZERO);
    }
    String result = "outcome unknown";
    try {
      Reply reply = change(request);
      result = "done";
      return reply;
    } catch (ChangeRefusedException refused) {
      result = String.valueOf(refused.getMessage());
      throw refused;
    } catch (Users.BadChange wrong) {
      result = String.valueOf(wrong.getMessage());
      throw new ChangeRefusedException(wrong.reason(), result);
    } finally {
      audit.accept(
          JsonObject.of(
              "of", request.name(), "changes", request.changes().toString(), "result", result));
    }
  }

  private Reply change(ChangeAccess request) throws Users.BadChange, ChangeRefusedException {
    Optional<TableReplacement> replaced = TableReplacement.named(request.name());
    if (replaced.isPresent()) {
      if (!request.changes().stream().allMatch(one -> replaced.get().isWithin(one.prefix()))) {
        throw new ChangeRefusedException(
            ErrorReason.INVALID_ARGUMENT,
            "the grants are on a table of another database than the request names");
      }
      store.change(new TableGrantMover(replaced.get())::move);
      return new AccessChanged(request.id(), List.of());
    }
    var grantee = new Grantee(request.name());
    Users after = store.change(users -> grantee.change(users, request.changes()));
    return new AccessChanged(
        request.id(),
        request.changes().stream().map(one -> grantee.access(after, one.prefix())).toList());
  }
}
