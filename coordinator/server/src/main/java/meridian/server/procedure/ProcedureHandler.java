package meridian.server.procedure;

import java.util.Optional;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.directory.ChangeRefusedException;
import meridian.program.Procedure;
import meridian.txn.ClientMessage.CreateProcedure;
import meridian.txn.ClientMessage.FindProcedure;
import meridian.txn.ClientMessage.ListProcedures;
import meridian.txn.ClientMessage.OfProcedures;
import meridian.txn.ClientMessage.ProcedureFound;
import meridian.txn.ClientMessage.ProceduresListed;
import meridian.txn.ClientMessage.RemoveProcedure;
import meridian.txn.ClientMessage.Reply;

/// Handles requests about stored procedures.
public final class ProcedureHandler implements AutoCloseable {
  private final ProcedureStore store;

  /// @param directory supplies the connection to the directory
  public ProcedureHandler(Supplier<Database> directory) {
    this.store = new ProcedureStore(directory);
  }

  /// The answer, if this node has it cached. Never blocks.
  public Optional<Reply> cached(OfProcedures request) {
    return request instanceof FindProcedure find
        ? store
            .cached(find.name(), find.version())
            .filter(one -> canRead(find, one))
            .map(one -> new ProcedureFound(find.id(), one))
        : Optional.empty();
  }

  /// Blocks until the directory has answered.
  public Reply answer(OfProcedures request) throws ChangeRefusedException {
    return switch (request) {
      case FindProcedure m -> new ProcedureFound(m.id(), find(m));
      case ListProcedures m -> new ProceduresListed(m.id(), store.list());
      case CreateProcedure m -> new ProcedureFound(m.id(), store.create(m.procedure()));
      case RemoveProcedure m -> new ProceduresListed(m.id(), store.remove(m.name(), m.version()));
    };
  }

  private Procedure find(FindProcedure request) throws ChangeRefusedException {
    Procedure found = store.find(request.name(), request.version());
    if (!canRead(request, found)) {
      throw new ChangeRefusedException(
          "the procedure %s computes tuples or expires keys, which this client cannot run: upgrade the client"
              .formatted(found.name()));
    }
    return found;
  }

  /// Whether the client supports all instructions of a procedure. A client of an earlier release
  /// closes its stream on an unknown one (rule Q16).
  private static boolean canRead(FindProcedure request, Procedure procedure) {
    return (request.knowsTuples() || !procedure.program().computesTuples())
        && (request.knowsExpiry() || !procedure.program().expiresKeys());
  }

  @Override
  public void close() {
    store.close();
  }
}
