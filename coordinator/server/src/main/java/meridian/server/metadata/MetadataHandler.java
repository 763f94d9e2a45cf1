package meridian.server.metadata;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import meridian.control.PolicyAdmin;
import meridian.directory.ChangeRefusedException;
import meridian.txn.ClientMessage.MetadataPage;
import meridian.txn.ClientMessage.OfMetadata;
import meridian.txn.ClientMessage.ReadMetadata;
import meridian.txn.ClientMessage.Reply;
import meridian.txn.ClientMessage.RestoreMetadata;
import meridian.txn.PlacementRequest;

/// Handles requests to back up and restore metadata.
public final class MetadataHandler {
  /// How long a request waits for a policy to be met, before the client has to ask again.
  private static final int PLACEMENT_POLLS = 10;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final MetadataStore store;
  private final Supplier<PolicyAdmin> policies;

  public MetadataHandler(MetadataStore store, Supplier<PolicyAdmin> policies) {
    this.policies = policies;
    this.store = store;
  }

  /// Blocks until the directory has answered.
  public Reply answer(OfMetadata request) throws ChangeRefusedException {
    return switch (request) {
      case ReadMetadata m -> new MetadataPage(m.id(), store.page(m.at(), m.from()));
      case RestoreMetadata m -> {
        Optional<PlacementRequest> placement =
            m.rows().size() == 1 ? PlacementRequest.of(m.rows().getFirst()) : Optional.empty();
        if (placement.isPresent()) {
          yield new MetadataPage(
              m.id(), place(placement.get(), !m.isChange()) ? m.rows() : List.of());
        }
        store.restore(m.step(), m.rows());
        yield new MetadataPage(m.id(), List.of());
      }
    };
  }

  private boolean place(PlacementRequest request, boolean isDry) throws ChangeRefusedException {
    boolean isMet = policies.get().place(request, isDry);
    for (int poll = 0; poll < PLACEMENT_POLLS && !isMet && !isDry; poll++) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      isMet = policies.get().isMet(request.prefix());
    }
    return isMet;
  }
}
