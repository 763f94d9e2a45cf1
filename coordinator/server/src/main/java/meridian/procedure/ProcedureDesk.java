package meridian.procedure;

import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.procedure.ProcedureStore.BadChange;
import meridian.txn.ClientMessage.Code;
import meridian.txn.ClientMessage.CreateProcedure;
import meridian.txn.ClientMessage.FindProcedure;
import meridian.txn.ClientMessage.ListProcedures;
import meridian.txn.ClientMessage.OfProcedures;
import meridian.txn.ClientMessage.ProcedureFound;
import meridian.txn.ClientMessage.ProceduresListed;
import meridian.txn.ClientMessage.Refused;
import meridian.txn.ClientMessage.RemoveProcedure;
import meridian.txn.ClientMessage.Reply;

/// Answers what clients ask of procedures: at once where a procedure is known here, and else when
/// the directory has told. It never holds up the node that asks it.
public final class ProcedureDesk implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger("meridian.procedures");

  /// More wait for the directory only where it is slow.
  private static final int WAITING_MAX = 100;

  private static final long RETRY_MICROS = 100_000;

  private final ProcedureStore store;
  private final BooleanSupplier isAllowed;
  private final BiConsumer<NodeId, Reply> answers;
  private final Semaphore places = new Semaphore(WAITING_MAX);

  /// @param directory reaches the directory's keys
  /// @param isAllowed whether all servers know that the directory has procedures
  /// @param answers takes what could not be answered at once, from any thread
  public ProcedureDesk(
      Supplier<Database> directory, BooleanSupplier isAllowed, BiConsumer<NodeId, Reply> answers) {
    this.store = new ProcedureStore(directory);
    this.isAllowed = isAllowed;
    this.answers = answers;
  }

  /// A client that may do so asks something.
  ///
  /// @return the answer, if it can be told at once
  public Optional<Reply> on(OfProcedures request, NodeId client) {
    if (!isAllowed.getAsBoolean()) {
      return refused(
          request,
          Code.INVALID_ARGUMENT,
          "the cluster keeps procedures only once its upgrade is finished: see `meridian admin"
              + " upgrade finish`");
    }
    if (request instanceof FindProcedure find) {
      Optional<Reply> known =
          store.known(find.name(), find.version()).map(one -> new ProcedureFound(find.id(), one));
      if (known.isPresent()) {
        return known;
      }
    }
    if (!places.tryAcquire()) {
      return refused(request, Code.RESOURCE_EXHAUSTED, "too many ask for procedures: try again");
    }
    Thread.startVirtualThread(
        () -> {
          try {
            answers.accept(client, answer(request));
          } finally {
            places.release();
          }
        });
    return Optional.empty();
  }

  private Reply answer(OfProcedures request) {
    try {
      return switch (request) {
        case FindProcedure m -> new ProcedureFound(m.id(), store.find(m.name(), m.version()));
        case ListProcedures m -> new ProceduresListed(m.id(), store.list());
        case CreateProcedure m -> new ProcedureFound(m.id(), store.create(m.procedure()));
        case RemoveProcedure m -> new ProceduresListed(m.id(), store.remove(m.name(), m.version()));
      };
    } catch (BadChange wrong) {
      return refusal(request, Code.INVALID_ARGUMENT, String.valueOf(wrong.getMessage()));
    } catch (MeridianException unreachable) {
      if (request.isChange()) {
        // Also the read that follows the commit may have failed.
        return Refused.unconfirmed(request.id(), String.valueOf(unreachable.getMessage()));
      }
      return refusal(
          request,
          Code.UNAVAILABLE,
          "the directory, where procedures are, cannot be reached: " + unreachable.getMessage());
    } catch (RuntimeException unreadable) {
      LOG.log(Level.WARNING, "procedures cannot be read: {0}", unreadable.toString());
      return refusal(request, Code.INVALID_ARGUMENT, String.valueOf(unreadable.getMessage()));
    }
  }

  private static Optional<Reply> refused(OfProcedures request, Code code, String why) {
    return Optional.of(refusal(request, code, why));
  }

  private static Reply refusal(OfProcedures request, Code code, String why) {
    return new Refused(request.id(), code, why, RETRY_MICROS, Timestamp.ZERO);
  }

  @Override
  public void close() {
    store.close();
  }
}
