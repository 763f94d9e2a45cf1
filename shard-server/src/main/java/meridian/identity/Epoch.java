package meridian.identity;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.model.Digest;
import meridian.model.NodeId;

/// The period between two recoveries of a cluster. Nodes exchange messages only within one epoch,
/// because a recovery discards history that the servers it gave up may still hold (rule I8).
///
/// @param ancestors the digests of the earlier epochs, oldest first
/// @param survivors the servers that enter this epoch from the previous one
/// @param directorySize how many replicas the directory had. The recovery restores that number, and
///   cannot record it in the directory before it has rebuilt it
public record Epoch(List<Long> ancestors, List<NodeId> survivors, int directorySize) {
  public static final Epoch FIRST = new Epoch(List.of(), List.of(), 0);

  public Epoch {
    ancestors = List.copyOf(ancestors);
    survivors = survivors.stream().sorted().distinct().toList();
  }

  /// How many recoveries the cluster has had.
  public int number() {
    return ancestors.size();
  }

  public boolean isFirst() {
    return ancestors.isEmpty();
  }

  public Epoch next(List<NodeId> nextSurvivors, int nextDirectorySize) {
    return new Epoch(
        Stream.concat(ancestors.stream(), Stream.of(digest())).toList(),
        nextSurvivors,
        nextDirectorySize);
  }

  private long digest() {
    return new Digest().add(encode()).value();
  }

  private boolean descendsFrom(Epoch other) {
    return number() > other.number() && ancestors.contains(other.digest());
  }

  /// Whether the two come from recoveries that did not know of each other.
  boolean isRivalOf(Epoch other) {
    return !equals(other) && !descendsFrom(other) && !other.descendsFrom(this);
  }

  /// Whether a node of an earlier epoch may continue in this one.
  boolean adopts(NodeId node, Epoch its) {
    return descendsFrom(its) && survivors.contains(node);
  }

  /// Whether a node of an earlier epoch must stop. Of two recoveries that did not know of each
  /// other, neither fences the other: only an operator can choose between their data.
  boolean fences(NodeId node, Epoch its) {
    return descendsFrom(its) && !survivors.contains(node);
  }

  /// Returns why a node of this epoch refuses a peer, if it does.
  Optional<String> refusalReason(NodeId self, NodeId peer, Epoch theirs) {
    if (equals(theirs) || adopts(peer, theirs) || theirs.adopts(self, this)) {
      return Optional.empty();
    }
    return Optional.of(
        isRivalOf(theirs)
            ? "%s and %s were recovered separately, and have different data: stop one side"
                .formatted(self, peer)
            : "%s is fenced: it is from before the cluster's last recovery"
                .formatted(descendsFrom(theirs) ? peer : self));
  }

  /// Returns the epoch as one word, for a file.
  public String encode() {
    return ancestors.stream().map(digest -> digest + "/").collect(Collectors.joining())
        + directorySize
        + survivors.stream().map(node -> "," + node.number()).collect(Collectors.joining());
  }

  /// Parses the output of [#encode].
  public static Epoch decode(String text) {
    List<String> parts = List.of(text.split("/", -1));
    List<Integer> numbers =
        Stream.of(parts.getLast().split(",", -1)).map(Integer::valueOf).toList();
    return new Epoch(
        parts.subList(0, parts.size() - 1).stream().map(Long::valueOf).toList(),
        numbers.stream().skip(1).map(NodeId::new).toList(),
        numbers.getFirst());
  }
}
