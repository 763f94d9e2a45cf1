package meridian.federation.membership;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.PeerKeys;

/// The federations with which a federation exchanges messages, or once did.
///
/// @param former the id of each removed peer, by name. Its messages stay under that name (rule Z29)
public record Peers(List<PeerFederation> current, SortedMap<String, Hash> former) {
  public static final Peers NONE = new Peers(List.of());

  /// The most peers over a federation's lifetime.
  public static final int COUNT_MAX = 16;

  /// Precedes the peers in an encoded configuration.
  static final int TAG = -41;

  public Peers {
    current = current.stream().sorted(Comparator.comparing(PeerFederation::name)).toList();
    former = Collections.unmodifiableSortedMap(new TreeMap<>(former));
    Set<String> names = new TreeSet<>(former.keySet());
    for (PeerFederation peer : current) {
      CodecSupport.require(names.add(peer.name()), "the peer " + peer.name() + " occurs twice");
    }
    CodecSupport.require(
        current.stream().map(PeerFederation::id).distinct().count() == current.size(),
        "two peers are the same federation");
    CodecSupport.require(
        names.size() <= COUNT_MAX,
        "a federation can have " + COUNT_MAX + " peers over its lifetime");
  }

  public Peers(List<PeerFederation> current) {
    this(current, Collections.emptySortedMap());
  }

  public Optional<PeerFederation> named(String name) {
    return current.stream().filter(peer -> peer.name().equals(name)).findFirst();
  }

  /// Returns the ids of the current and former peers, by name.
  public SortedMap<String, Hash> ids() {
    SortedMap<String, Hash> ids = new TreeMap<>(former);
    current.forEach(peer -> ids.put(peer.name(), peer.id()));
    return ids;
  }

  public boolean isEmpty() {
    return current.isEmpty() && former.isEmpty();
  }

  /// Returns the peers after a change to `next`.
  Peers replacedBy(List<PeerFederation> next) {
    SortedMap<String, Hash> left = ids();
    next.forEach(peer -> left.remove(peer.name()));
    return new Peers(next, left);
  }

  /// @throws InvalidChain unless a federation with these settings may have these peers
  void check(String cluster, int rulesVersion, List<Key> splits) {
    CodecSupport.require(isEmpty() || rulesVersion >= 3, "peers require `rules: 3`");
    for (PeerFederation peer : current) {
      CodecSupport.require(
          !peer.name().equals(cluster), "a peer's cluster must have another name than this one");
      KeyRange keys = PeerKeys.of(peer.name());
      CodecSupport.require(
          splits.stream().noneMatch(split -> keys.contains(split) && !split.equals(keys.start())),
          "the messages of " + peer.name() + " would span two shards");
    }
  }

  static Peers read(Decoder in) {
    List<PeerFederation> current = in.list(COUNT_MAX, PeerFederation::read);
    SortedMap<String, Hash> former = new TreeMap<>();
    for (int left = in.count(COUNT_MAX); left > 0; left--) {
      String name = CodecSupport.readText(in);
      CodecSupport.require(former.tailMap(name).isEmpty(), "former peers are not in order");
      former.put(name, Hash.read(in));
    }
    var peers = new Peers(current, former);
    CodecSupport.require(
        !peers.isEmpty() && peers.current.equals(current), "peers are missing or not in order");
    return peers;
  }

  void write(Encoder out) {
    out.list(current, PeerFederation::write).i32(former.size());
    former.forEach(
        (name, id) -> {
          CodecSupport.writeText(name, out);
          out.hash(id);
        });
  }
}
