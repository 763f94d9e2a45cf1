package meridian.server.host;

import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;
import meridian.client.MeridianException;
import meridian.directory.ChangeRefusedException;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.OfDirectory;
import meridian.txn.ClientMessage.Reply;

/// Runs a limited number of directory requests on virtual threads, so that the node never waits for
/// them, and turns their failures into refusals.
public final class RequestExecutor {
  /// Computes a reply, and may block.
  public interface Handler<R> {
    Reply answer(R request) throws ChangeRefusedException;
  }

  private record Call(NodeId client, long id) {}

  private static final System.Logger LOG = System.getLogger("meridian.directory");
  private static final long RETRY_MICROS = 100_000;
  private static final int FINISHED_MAX = 256;

  private final String subject;
  private final int limit;
  private final BiConsumer<NodeId, Reply> replies;
  private final Set<Call> running = new HashSet<>();

  /// The replies to the latest changes, kept so that a repeated request is answered without running
  /// again. Clients of published releases resend a change whose reply is late or lost. A second run
  /// could fail because the first has succeeded, or could undo a later change.
  private final SequencedMap<Call, Reply> finished = new LinkedHashMap<>();

  /// @param subject what the requests are about, for error messages
  /// @param limit the maximum number of concurrent requests
  /// @param replies sends a reply, from any thread
  public RequestExecutor(String subject, int limit, BiConsumer<NodeId, Reply> replies) {
    this.subject = subject;
    this.limit = limit;
    this.replies = replies;
  }

  /// Starts an authorized request. Only the node's thread calls this.
  ///
  /// @return a refusal at the limit, or a finished change's reply; otherwise it is sent later
  public synchronized <R extends OfDirectory> Optional<Reply> submit(
      R request, NodeId client, Handler<R> handler) {
    var call = new Call(client, request.id());
    Reply earlier = finished.get(call);
    if (earlier != null) {
      return Optional.of(earlier);
    }
    // Ignore a client's retry of a running request. A refusal would wrongly claim that nothing has
    // changed.
    if (running.contains(call)) {
      return Optional.empty();
    }
    if (running.size() >= limit) {
      String why = "too many concurrent requests for " + subject + ": try again";
      return Optional.of(refusal(request, ErrorReason.RESOURCE_EXHAUSTED, why));
    }
    running.add(call);
    Thread.startVirtualThread(
        () -> {
          try {
            Reply reply = answer(request, handler);
            remember(call, request, reply);
            replies.accept(client, reply);
          } finally {
            release(call);
          }
        });
    return Optional.empty();
  }

  private synchronized void remember(Call call, OfDirectory answered, Reply reply) {
    if (answered.isChange()) {
      finished.put(call, reply);
    }
    if (finished.size() > FINISHED_MAX) {
      finished.pollFirstEntry();
    }
  }

  private synchronized void release(Call call) {
    running.remove(call);
  }

  private <R extends OfDirectory> Reply answer(R request, Handler<R> handler) {
    try {
      return handler.answer(request);
    } catch (ChangeRefusedException refused) {
      return refusal(request, refused.reason(), String.valueOf(refused.getMessage()));
    } catch (RuntimeException failure) {
      if (!(failure instanceof MeridianException)) {
        LOG.log(Level.WARNING, "a request for {0} failed: {1}", subject, failure.toString());
      }
      String cause = String.valueOf(failure.getMessage());
      // The change may have committed before the failure. Report an unknown outcome, so that the
      // client does not resend the change, which could undo a later one (rule C12).
      if (request.isChange()) {
        return ClientMessage.Refused.unconfirmed(request.id(), cause);
      }
      // Report a retriable error: after a permanent one, a backup would continue without the
      // metadata.
      return refusal(
          request,
          ErrorReason.UNAVAILABLE,
          "cannot read " + subject + " from the directory: " + cause);
    }
  }

  private static Reply refusal(OfDirectory request, ErrorReason reason, String why) {
    return ClientMessage.Refused.of(
        request.id(), new Complaint(reason, why), RETRY_MICROS, Timestamp.ZERO);
  }
}
