package meridian.sql.protocol;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.session.CopyIn;
import meridian.sql.engine.session.CopyOut;
import meridian.sql.engine.session.Format;
import meridian.sql.engine.session.Portal;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.protocol.BackendMessage.Signal;
import org.jspecify.annotations.Nullable;

/// Sends the rows of a portal that has started, or exchanges the data of its COPY, and then
/// completes the command.
final class ResultSender implements Task {
  private static final Set<String> COUNTED_COMMANDS =
      Set.of("SELECT", "INSERT", "UPDATE", "DELETE", "MERGE", "COPY", "FETCH", "MOVE");

  private static final int STEP_BYTES = 64 << 10;

  /// The batches adapt to the size of the rows, which is unknown at first.
  private static final int FIRST_BATCH_ROWS = 32;

  private static final int BATCH_BYTES = 1 << 20;

  private static final int SUSPENDED_BYTES = 8 << 20;

  private final Conversation client;
  private final Portal portal;
  private final long rowsMax;
  private final Runnable beforeCompletion;
  private Iterator<@Nullable Object[]> batch = Collections.emptyIterator();
  private long count;
  private long bytes;
  private long bytesMax = Long.MAX_VALUE;

  /// @param rowsMax after how many rows the portal is suspended; COPY ignores it
  ResultSender(Conversation client, Portal portal, long rowsMax, Runnable beforeCompletion) {
    this.client = client;
    this.portal = portal;
    this.rowsMax = portal.copyOut().isPresent() ? Long.MAX_VALUE : rowsMax;
    this.beforeCompletion = beforeCompletion;
    portal.copyIn().ifPresent(this::requestData);
    portal.copyOut().ifPresent(this::announceData);
  }

  /// Suspends the portal before its limit of rows, once they take much of the client's memory.
  ResultSender suspendingEarly() {
    bytesMax = portal.copyOut().isPresent() ? Long.MAX_VALUE : SUSPENDED_BYTES;
    return this;
  }

  @Override
  public Progress advance() {
    if (portal.copyIn().isPresent()) {
      return receiveData(portal.copyIn().get());
    }
    return portal.result().fields().isPresent() || portal.copyOut().isPresent()
        ? sendRows()
        : complete();
  }

  private void requestData(CopyIn copy) {
    client.send(new BackendMessage.CopyStart(true, copy.format(), copy.columns()));
    client.flush();
  }

  private Progress receiveData(CopyIn copy) {
    if (client.inbox.peekOwedType() == Channel.NONE) {
      return Progress.WAITING;
    }
    switch (client.receive()) {
      case FrontendMessage.CopyData(byte[] data) -> client.session.write(copy, data);
      case FrontendMessage.CopyDone() -> {
        client.session.finish(copy);
        return complete();
      }
      case FrontendMessage.CopyFail(String reason) ->
          throw SqlState.QUERY_CANCELED.error("COPY from stdin failed: %s", reason);
      case FrontendMessage.Sync _, FrontendMessage.Flush _ -> {}
      default -> throw new FatalError("unexpected message during COPY from stdin", "08P01");
    }
    return Progress.MORE;
  }

  private void announceData(CopyOut copy) {
    client.send(new BackendMessage.CopyStart(false, copy.format(), copy.columns()));
    sendData(copy.names());
  }

  private void sendData(byte[] data) {
    if (data.length > 0) {
      client.send(new BackendMessage.CopyData(data));
    }
  }

  private Progress sendRows() {
    Context context = client.session.context();
    ClientEncoding encoding = client.encoding();
    for (long end = bytes + STEP_BYTES; bytes < end; count++) {
      if (count == rowsMax || (bytes >= bytesMax && !batch.hasNext())) {
        client.observer.count(count);
        client.send(Signal.PORTAL_SUSPENDED);
        return Progress.DONE;
      }
      if (!batch.hasNext()) {
        batch = portal.result().rows().next(batchRows()).iterator();
      }
      if (!batch.hasNext()) {
        return complete();
      }
      byte[] message = row(batch.next(), encoding, context).encode(encoding);
      bytes += message.length;
      client.send(message);
    }
    return Progress.MORE;
  }

  private int batchRows() {
    long wanted = count == 0 ? FIRST_BATCH_ROWS : BATCH_BYTES / (bytes / count);
    return Math.clamp(Math.min(wanted, rowsMax - count), 1, Batches.SIZE);
  }

  private BackendMessage row(@Nullable Object[] row, ClientEncoding encoding, Context context) {
    if (portal.copyOut().isPresent()) {
      return new BackendMessage.CopyData(portal.copyOut().get().row(row, context));
    }
    List<Field> fields = portal.result().fields().orElseThrow();
    List<Format> formats = Conversation.expand(portal.binding().formats(), fields.size());
    var values = new ArrayList<byte @Nullable []>(fields.size());
    for (int i = 0; i < fields.size(); i++) {
      Object value = row[i];
      values.add(
          value == null
              ? null
              : formats.get(i).encode(value, fields.get(i).type(), encoding, context));
    }
    return new BackendMessage.DataRow(values);
  }

  private Progress complete() {
    Optional<CopyOut> copy = portal.copyOut();
    if (copy.isPresent()) {
      sendData(copy.get().end());
      client.send(Signal.COPY_DONE);
    }
    StatementResult result = portal.result();
    long rows = result.fields().isPresent() || copy.isPresent() ? count : result.count();
    String command = result.command();
    beforeCompletion.run();
    client.observer.count(rows);
    client.send(
        portal.binding().statement().isEmpty()
            ? Signal.EMPTY_QUERY
            : new BackendMessage.Complete(
                COUNTED_COMMANDS.contains(command)
                    ? command + (command.equals("INSERT") ? " 0 " : " ") + rows
                    : command));
    return Progress.DONE;
  }
}
