package meridian.metadata;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import meridian.directory.Refused;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Code;
import meridian.txn.ClientMessage.MetadataPage;
import meridian.txn.ClientMessage.OfMetadata;
import meridian.txn.ClientMessage.ReadMetadata;
import meridian.txn.ClientMessage.Reply;
import meridian.txn.ClientMessage.RestoreMetadata;

/// Answers requests about metadata on threads of its own, so that the node never waits for them.
public final class MetadataDesk {
  /// Each holds a page or a request in memory.
  private static final int REQUESTS_MAX = 4;

  private static final long RETRY_MICROS = 100_000;

  private record Call(NodeId client, long id) {}

  private final MetadataStore store;
  private final BiConsumer<NodeId, Reply> answers;
  private final Set<Call> underWay = ConcurrentHashMap.newKeySet();

  /// @param answers sends an answer, from any thread
  public MetadataDesk(MetadataStore store, BiConsumer<NodeId, Reply> answers) {
    this.store = store;
    this.answers = answers;
  }

  /// Takes an administrator's request, on the node's thread.
  ///
  /// @return the answer, unless it is sent later
  public Optional<Reply> on(OfMetadata request, NodeId client) {
    if (underWay.size() >= REQUESTS_MAX) {
      return Optional.of(
          refusal(
              request,
              Code.RESOURCE_EXHAUSTED,
              "too many backups and restores at once: try again"));
    }
    var call = new Call(client, request.id());
    // A client repeats a slow request. The copy would only conflict with the original.
    if (underWay.add(call)) {
      Thread.startVirtualThread(
          () -> {
            try {
              answers.accept(client, answer(request));
            } finally {
              underWay.remove(call);
            }
          });
    }
    return Optional.empty();
  }

  private Reply answer(OfMetadata request) {
    try {
      return switch (request) {
        case ReadMetadata m -> new MetadataPage(m.id(), store.page(m.at(), m.from()));
        case RestoreMetadata m -> {
          store.restore(m.step(), m.rows());
          yield new MetadataPage(m.id(), List.of());
        }
      };
    } catch (Refused refused) {
      return refusal(request, Code.INVALID_ARGUMENT, String.valueOf(refused.getMessage()));
    } catch (RuntimeException failure) {
      if (request.isChange()) {
        return ClientMessage.Refused.unconfirmed(
            request.id(), String.valueOf(failure.getMessage()));
      }
      // Not INVALID_ARGUMENT: a backup would take that as a lack of rights, and go on without them.
      return refusal(
          request,
          Code.UNAVAILABLE,
          "the users, settings and procedures cannot be reached: " + failure.getMessage());
    }
  }

  private static Reply refusal(OfMetadata request, Code code, String why) {
    return new ClientMessage.Refused(request.id(), code, why, RETRY_MICROS, Timestamp.ZERO);
  }
}
