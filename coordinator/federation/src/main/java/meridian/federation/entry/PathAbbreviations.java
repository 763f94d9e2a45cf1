package meridian.federation.entry;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.federation.membership.CodecSupport;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;

/// Abbreviates the Merkle paths that one block has into the same trees. Neighbouring leaves differ
/// only in their lowest nodes, so a path omits the end that it shares with the previous one (rule
/// Z15). Trees are named by numbers.
final class PathAbbreviations {
  /// @param shared how many nodes follow from the end of the previous path
  record Abbreviated(List<Hash> own, int shared) {
    static Abbreviated read(Decoder in) {
      return new Abbreviated(in.list(MerkleTree.PATH_MAX, Hash::read), in.u8());
    }

    Encoder write(Encoder out) {
      return out.list(own, Hash::write).u8(shared);
    }
  }

  private final Map<Integer, List<Hash>> previous = new TreeMap<>();

  /// Records a path that the block has in full.
  void stated(int tree, List<Hash> path) {
    previous.put(tree, path);
  }

  Abbreviated abbreviate(int tree, List<Hash> path) {
    List<Hash> last = previous.getOrDefault(tree, List.of());
    int shared = 0;
    while (shared < Math.min(path.size(), last.size())
        && path.get(path.size() - 1 - shared).equals(last.get(last.size() - 1 - shared))) {
      shared++;
    }
    stated(tree, path);
    return new Abbreviated(path.subList(0, path.size() - shared), shared);
  }

  /// Returns the whole path, which still has to be verified.
  List<Hash> complete(int tree, Abbreviated path) {
    List<Hash> last = previous.getOrDefault(tree, List.of());
    CodecSupport.require(path.shared <= last.size(), "a path cites nodes that its block lacks");
    List<Hash> end = last.subList(last.size() - path.shared, last.size());
    List<Hash> whole = Stream.concat(path.own.stream(), end.stream()).toList();
    stated(tree, whole);
    return whole;
  }
}
