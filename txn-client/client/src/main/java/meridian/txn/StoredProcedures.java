package meridian.txn;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.program.Procedure;
import meridian.program.Signature;
import meridian.txn.ClientMessage.Reply;
import meridian.txn.DirectoryRequester.ReplyCallbacks;

/// A session's access to the cluster's stored procedures.
///
/// The client fetches a procedure and then runs it as an ordinary program. A call therefore keeps
/// its version across resends, and no shard depends on the stored definition. Lookups are cached
/// briefly, so that frequent calls need no fetch each.
public final class StoredProcedures {
  private static final long FRESH_MICROS = 500_000;

  private record Known(Procedure procedure, long askedMicros) {}

  private final DirectoryRequester questions;
  private final RequestRegistry requests;

  /// Cached lookups, keyed by `name@version`. Version 0 means the latest.
  private final Map<String, Known> known = new TreeMap<>();

  StoredProcedures(Session session, RequestRegistry requests) {
    this.questions = new DirectoryRequester(session, requests);
    this.requests = requests;
  }

  /// Fetches a procedure, or takes it from the cache.
  ///
  /// @param version 0 for the latest
  public void find(
      String name, int version, long timeoutMicros, Consumer<CallbackResult<Procedure>> done) {
    String wanted = name + "@" + version;
    long nowMicros = requests.timers().nowMicros();
    known.values().removeIf(one -> nowMicros - one.askedMicros() > FRESH_MICROS);
    Known found = known.get(wanted);
    if (found != null) {
      done.accept(new CallbackResult.Ok<>(found.procedure()));
      return;
    }
    questions.ask(
        id -> new ClientMessage.FindProcedure(id, name, version),
        timeoutMicros,
        new ReplyCallbacks<>(
            StoredProcedures::found,
            procedure -> known.put(wanted, new Known(procedure, nowMicros)),
            done));
  }

  /// Stores a procedure. Storing the same one again has no effect.
  public void create(
      Procedure procedure, long timeoutMicros, Consumer<CallbackResult<Procedure>> done) {
    questions.ask(
        id -> new ClientMessage.CreateProcedure(id, procedure),
        timeoutMicros,
        new ReplyCallbacks<>(StoredProcedures::found, created -> known.clear(), done));
  }

  /// Lists the signatures of all procedures.
  public void list(long timeoutMicros, Consumer<CallbackResult<List<Signature>>> done) {
    questions.ask(
        ClientMessage.ListProcedures::new,
        timeoutMicros,
        new ReplyCallbacks<>(StoredProcedures::listed, all -> {}, done));
  }

  /// Removes a procedure.
  ///
  /// @param version 0 for all versions
  /// @param done receives the signatures of the removed versions
  public void remove(
      String name,
      int version,
      long timeoutMicros,
      Consumer<CallbackResult<List<Signature>>> done) {
    questions.ask(
        id -> new ClientMessage.RemoveProcedure(id, name, version),
        timeoutMicros,
        new ReplyCallbacks<>(StoredProcedures::listed, gone -> known.clear(), done));
  }

  private static Optional<Procedure> found(Reply reply) {
    return reply instanceof ClientMessage.ProcedureFound found
        ? Optional.of(found.procedure())
        : Optional.empty();
  }

  private static Optional<List<Signature>> listed(Reply reply) {
    return reply instanceof ClientMessage.ProceduresListed listed
        ? Optional.of(listed.signatures())
        : Optional.empty();
  }
}
