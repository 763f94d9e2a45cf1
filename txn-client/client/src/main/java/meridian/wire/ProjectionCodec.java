package meridian.wire;

import java.util.Optional;
import meridian.model.Key;
import meridian.txn.InvalidRequest;
import meridian.txn.Projection;
import meridian.txn.Projection.Plain;
import meridian.txn.RangeSizes;
import meridian.txn.Reading;
import meridian.txn.Tally;

/// Encodes the projection of a `ReadRange` and the summary of a `Page`.
final class ProjectionCodec {
  private ProjectionCodec() {}

  static void projection(WireWriter out, Projection projection) {
    switch (projection) {
      case Plain.ROWS -> {}
      case Plain.KEYS -> out.flag(4, true);
      case Plain.COUNT -> out.flag(5, true);
      case Plain.SIZES -> out.flag(6, true);
      case Plain.HEADERS -> out.flag(8, true);
      case Projection.Prefixes prefixes -> out.message(7, prefixes, ProjectionCodec::prefixes);
    }
  }

  static Projection projection(WireReader in) throws BadMessage {
    if (in.flag(4)) {
      return Plain.KEYS;
    }
    if (in.flag(5)) {
      return Plain.COUNT;
    }
    if (in.flag(6)) {
      return Plain.SIZES;
    }
    if (in.has(7)) {
      return in.message(7, ProjectionCodec::prefixes);
    }
    return in.flag(8) ? Plain.HEADERS : Plain.ROWS;
  }

  private static void prefixes(WireWriter out, Projection.Prefixes prefixes) {
    out.number(1, prefixes.offset());
    out.bytes(2, prefixes.delimiter().unsafeBytes());
  }

  private static Projection.Prefixes prefixes(WireReader in) throws BadMessage {
    int offset = in.smallNatural(1);
    Key delimiter = ModelCodec.key(in, 2);
    try {
      return new Projection.Prefixes(offset, delimiter);
    } catch (InvalidRequest wrong) {
      throw new BadMessage(String.valueOf(wrong.getMessage())).inField(2);
    }
  }

  static void summary(WireWriter out, Reading.Summary summary) {
    switch (summary) {
      case Tally tally -> out.message(7, tally, ProjectionCodec::tally);
      case RangeSizes sizes -> out.message(8, sizes, ProjectionCodec::sizes);
    }
  }

  static Optional<Reading.Summary> summary(WireReader in) throws BadMessage {
    return in.has(7)
        ? Optional.of(in.message(7, ProjectionCodec::tally))
        : in.<Reading.Summary>optional(8, ProjectionCodec::sizes);
  }

  private static void tally(WireWriter out, Tally tally) {
    out.number(1, tally.rows());
    out.fixed(2, tally.fingerprint());
  }

  private static Tally tally(WireReader in) throws BadMessage {
    return new Tally(in.natural(1), in.fixed(2));
  }

  private static void sizes(WireWriter out, RangeSizes sizes) {
    out.list(1, sizes.pieces(), ProjectionCodec::piece);
  }

  private static RangeSizes sizes(WireReader in) throws BadMessage {
    return new RangeSizes(in.list(1, ProjectionCodec::piece));
  }

  private static void piece(WireWriter out, RangeSizes.Piece piece) {
    out.bytes(1, piece.from().unsafeBytes());
    out.number(2, piece.bytes());
  }

  private static RangeSizes.Piece piece(WireReader in) throws BadMessage {
    return new RangeSizes.Piece(ModelCodec.key(in, 1), in.natural(2));
  }
}
