package meridian.storage;

import meridian.entry.Ballot;
import meridian.model.Timestamp;

/// A damaged extent that transfers pass over (rule M32). It lacks only rows of the slots through
/// its bound. All later rows and deletions are retained, so they bring an intact copy of that slot
/// or a later one up to date.
public record StateGap(StateExtent extent, Bound bound) {
  /// The stored state in which a gap was declared.
  ///
  /// @param origin the ballot that created the chosen entry of that slot
  /// @param newest no missing version has a later timestamp
  public record Bound(long slot, Ballot origin, Timestamp newest) {}
}
