package meridian.bench;

import java.util.List;
import java.util.Optional;
import meridian.config.Electorates;
import meridian.paxos.FastPath;
import meridian.runtime.RegionMatrix;

/// What the clusters are like that we start.
///
/// @param electorate who votes on the fast path, as a node's file names it
/// @param delays whether regions are as far from each other as they are in truth
/// @param secure whether nodes and clients speak TLS
/// @param users whether clients log in, as a user whose rights are checked
/// @param ledger whether servers keep a signed history
/// @param leaderless whether all keys have the leaderless policy
/// @param roundTrips those that are not as measured, such as `oregon-taiwan=80ms`
record Variant(
    String electorate,
    boolean delays,
    boolean secure,
    boolean users,
    boolean ledger,
    boolean leaderless,
    List<String> roundTrips,
    Shape shape) {
  static final Variant USUAL = new Variant(Electorates.USUAL, false, false);

  Variant {
    if (Electorates.parse(electorate).isEmpty()) {
      throw new IllegalArgumentException(Electorates.WANTED + ", not " + electorate);
    }
  }

  Variant(String electorate, boolean delays, boolean secure) {
    this(electorate, delays, secure, false, false, false, List.of(), Shape.USUAL);
  }

  Variant with(Shape other) {
    return new Variant(electorate, delays, secure, users, ledger, leaderless, roundTrips, other);
  }

  boolean suitsFederation() {
    return equals(new Variant(Electorates.USUAL, delays, false));
  }

  FastPath fastPath() {
    return Electorates.parse(electorate).orElseThrow();
  }

  Optional<RegionMatrix> matrix() {
    return delays ? Optional.of(RegionMatrix.load()) : Optional.empty();
  }
}
