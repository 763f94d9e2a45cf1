package meridian.gateway.kv;

import java.util.Optional;
import meridian.client.ReadTransaction;
import meridian.client.Wanted;
import meridian.model.KeyRange;

/// A token that summarizes what a read found in a range. A commit reads the range again and
/// compares, which also detects new and deleted keys. The token has no timestamp, so it never
/// expires.
sealed interface SeenToken permits ReadToken, TallyToken {
  static SeenToken parse(String text) {
    Optional<SeenToken> tally = TallyToken.parse(text).map(SeenToken.class::cast);
    return tally.orElseGet(() -> ReadToken.parse(text));
  }

  KeyRange range();

  String format();

  /// Returns the rows that [#holds] will read, so that those of all tokens take one round trip.
  Optional<Wanted> prefetch();

  /// Whether the range still gives the same result.
  boolean holds(ReadTransaction tx);
}
