package meridian.codec.upgrade;

import java.util.Optional;
import meridian.entry.Ballot;
import meridian.wire.BadMessage;
import meridian.wire.WireReader;

/// The end of shard metadata as releases up to 0.5.0 write it for a shard that has nothing more to
/// record: the origin alone, in a field whose number tells whether any key has a lifetime.
///
/// It is converted as it is read, and not at startup, because it is also a gate for 0.5.0: a peer
/// of that release sends it when it offers its state. That release reads the full trailer too.
public record ShortTrailer(Ballot origin, boolean hasLifetimes) {
  private static final int ORIGIN = 14;
  private static final int ORIGIN_WITH_LIFETIMES = 15;

  /// Reads the next field, if it is a short trailer.
  public static Optional<ShortTrailer> read(WireReader in, WireReader.Body<Ballot> ballot)
      throws BadMessage {
    if (in.has(ORIGIN)) {
      return Optional.of(new ShortTrailer(in.message(ORIGIN, ballot), false));
    }
    return in.has(ORIGIN_WITH_LIFETIMES)
        ? Optional.of(new ShortTrailer(in.message(ORIGIN_WITH_LIFETIMES, ballot), true))
        : Optional.empty();
  }
}
