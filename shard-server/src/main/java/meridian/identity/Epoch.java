package meridian.identity;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.model.NodeId;

/// The period between two recoveries of a cluster. Nodes exchange messages only within one epoch,
/// because a recovery discards history that the servers it gave up may still hold (rule I8).
///
/// @param number how many recoveries the cluster has had
/// @param survivors the servers that enter this epoch from the previous one
/// @param directorySize how many replicas the directory had. The recovery restores that number, and
///   cannot record it in the directory before it has rebuilt it
public record Epoch(int number, List<NodeId> survivors, int directorySize) {
  public static final Epoch FIRST = new Epoch(0, List.of(), 0);

  public Epoch {
    survivors = survivors.stream().sorted().distinct().toList();
  }

  public boolean isFirst() {
    return number == 0;
  }

  /// Whether a node of an earlier epoch may continue in this one.
  boolean adopts(NodeId node, Epoch its) {
    return number > its.number && survivors.contains(node);
  }

  /// Whether a node of an earlier epoch must stop. Of two recoveries that did not know of each
  /// other, neither fences the other: only an operator can choose between their data.
  boolean fences(NodeId node, Epoch its) {
    return number > its.number && !survivors.contains(node);
  }

  /// Returns why a node of this epoch refuses a peer, if it does.
  Optional<String> refusalReason(NodeId self, NodeId peer, Epoch theirs) {
    if (equals(theirs) || adopts(peer, theirs) || theirs.adopts(self, this)) {
      return Optional.empty();
    }
    return Optional.of(
        number == theirs.number
            ? "%s and %s were recovered separately, and have different data: stop one side"
                .formatted(self, peer)
            : "%s is fenced: it is from before the cluster's last recovery, or runs an earlier release"
                .formatted(number > theirs.number ? peer : self));
  }

  /// Returns the epoch as one word, for a file.
  public String encode() {
    return number
        + ","
        + directorySize
        + survivors.stream().map(node -> "," + node.number()).collect(Collectors.joining());
  }

  /// Parses the output of [#encode].
  public static Epoch decode(String text) {
    List<Integer> numbers = Stream.of(text.split(",", -1)).map(Integer::valueOf).toList();
    return new Epoch(
        numbers.get(0), numbers.stream().skip(2).map(NodeId::new).toList(), numbers.get(1));
  }
}
