package meridian.ledger.learner;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.ledger.dispersal.HeadsAdvertisement;
import meridian.ledger.dispersal.ShareRequest;
import meridian.ledger.format.Head;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.SignerSet;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// The servers that a learner downloads from. The learner adopts a new list of servers only if a
/// majority of the current ones report that same list. A faulty server can therefore neither
/// redirect the learner nor take another server's name.
final class UpstreamServers {
  /// Limits the outstanding requests to an unresponsive server.
  private static final int OPEN_SHARES_MAX = 16;

  /// One server, with its last advertisement of heads and its outstanding requests.
  final class Source {
    private final String address;
    private Optional<HeadsAdvertisement> offer = Optional.empty();
    private SortedSet<ShardId> shards = new TreeSet<>();
    private boolean isPolled;
    private int openShares;

    private Source(String address) {
      this.address = address;
    }

    Optional<NodeId> id() {
      return members.stream()
          .filter(member -> member.address().equals(address))
          .map(HeadsAdvertisement.Server::id)
          .findFirst();
    }

    String name() {
      return id().map(id -> id + " at " + address).orElse(address);
    }

    void requestShare(ShareRequest request, Consumer<Optional<byte[]>> callback) {
      openShares++;
      host.requestShare(
          address,
          request,
          answer -> {
            openShares--;
            callback.accept(answer);
          });
    }

    private void poll(BiConsumer<Source, Head> onHead) {
      if (isPolled) {
        return;
      }
      isPolled = true;
      host.requestOffer(
          address,
          answer -> {
            isPolled = false;
            offer = answer.flatMap(this::parse);
            shards = offer.map(HeadsAdvertisement::shards).orElseGet(TreeSet::new);
            offer.ifPresent(
                received -> {
                  adoptIfAgreed(received.servers());
                  received.heads().forEach(head -> onHead.accept(this, head));
                });
          });
    }

    private Optional<HeadsAdvertisement> parse(byte[] answer) {
      try {
        return Optional.of(HeadsAdvertisement.decode(answer));
      } catch (InvalidChain malformed) {
        host.faulty(name(), "sent malformed heads: " + malformed.getMessage());
        return Optional.empty();
      }
    }
  }

  private final LearnerHost host;
  private final SortedMap<String, Source> byAddress = new TreeMap<>();
  private List<HeadsAdvertisement.Server> members = List.of();

  UpstreamServers(List<String> seeds, LearnerHost host) {
    this.host = host;
    seeds.forEach(address -> byAddress.put(address, new Source(address)));
  }

  void poll(BiConsumer<Source, Head> onHead) {
    byAddress.values().forEach(source -> source.poll(onHead));
  }

  /// The responsive servers that claim to have a chain.
  List<Source> holdersOf(ShardId shard) {
    return byAddress.values().stream()
        .filter(source -> source.shards.contains(shard) && source.openShares < OPEN_SHARES_MAX)
        .limit(SignerSet.MEMBERS_MAX)
        .toList();
  }

  private void adoptIfAgreed(List<HeadsAdvertisement.Server> reported) {
    if (reported.isEmpty() || reported.equals(members)) {
      return;
    }
    // A server has one vote, however many nodes it runs.
    List<Source> voters =
        byAddress.values().stream()
            .filter(source -> !source.address.contains(HeadsAdvertisement.NODE_SEPARATOR))
            .toList();
    long votes =
        voters.stream()
            .flatMap(source -> source.offer.stream())
            .filter(offer -> offer.servers().equals(reported))
            .count();
    if (votes > voters.size() / 2) {
      members = reported;
      List<String> addresses = reported.stream().map(HeadsAdvertisement.Server::address).toList();
      byAddress.keySet().retainAll(addresses);
      addresses.forEach(address -> byAddress.computeIfAbsent(address, Source::new));
    }
  }
}
