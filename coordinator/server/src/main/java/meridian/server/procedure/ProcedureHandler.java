package meridian.server.procedure;

import java.util.Optional;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.directory.ChangeRefusedException;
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
        ? store.cached(find.name(), find.version()).map(one -> new ProcedureFound(find.id(), one))
        : Optional.empty();
  }

  /// Blocks until the directory has answered.
  public Reply answer(OfProcedures request) throws ChangeRefusedException {
    return switch (request) {
      case FindProcedure m -> new ProcedureFound(m.id(), store.find(m.name(), m.version()));
      case ListProcedures m -> new ProceduresListed(m.id(), store.list());
      case CreateProcedure m -> new ProcedureFound(m.id(), store.create(m.procedure()));
      case RemoveProcedure m -> new ProceduresListed(m.id(), store.remove(m.name(), m.version()));
    };
  }

  @Override
  public void close() {
    store.close();
  }
}
