package meridian.log;

import java.util.Optional;
import meridian.model.TxnPart;

/// A vote on the fast path, durable at a member of an electorate: this member holds the part, will
/// hold no other that conflicts with it, and says so of no other timestamp than the part's (rules
/// E1 to E4).
///
/// @param tag the ballot of this member's log when it voted; never the ballot promised (rule P4)
/// @param part whole, since a new leader may have to prepare it from nothing but this
/// @param proposal present if this is a leaderless vote instead, which no ballot ends (rule O4)
public record Tentative(Ballot tag, TxnPart part, Optional<Proposal> proposal) {
  /// An elector's vote.
  public Tentative(Ballot tag, TxnPart part) {
    this(tag, part, Optional.empty());
  }
}
