package meridian.procedure;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.directory.Refused;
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
  private final BooleanSupplier isAllowed;

  /// @param directory reaches the directory's keys
  /// @param isAllowed whether all servers know that the directory has procedures
  public ProcedureHandler(Supplier<Database> directory, BooleanSupplier isAllowed) {
    this.store = new ProcedureStore(directory);
    this.isAllowed = isAllowed;
  }

  /// The answer, if this node has it cached. Never blocks.
  public Optional<Reply> cached(OfProcedures request) {
    return isAllowed.getAsBoolean() && request instanceof FindProcedure find
        ? store.known(find.name(), find.version()).map(one -> new ProcedureFound(find.id(), one))
        : Optional.empty();
  }

  /// Blocks until the directory has answered.
  public Reply answer(OfProcedures request) throws Refused {
    if (!isAllowed.getAsBoolean()) {
      throw new Refused(
          "the cluster keeps procedures only once its upgrade is finished: see `meridian admin"
              + " upgrade finish`");
    }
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
