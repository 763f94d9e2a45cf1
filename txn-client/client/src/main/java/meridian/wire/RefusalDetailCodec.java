package meridian.wire;

import java.util.List;
import meridian.model.RefusalDetail;

/// Encodes the details of refusals.
final class RefusalDetailCodec {
  private static final List<RefusalDetail.Plain> PLAIN = List.of(RefusalDetail.Plain.values());

  private RefusalDetailCodec() {}

  static void write(WireWriter out, RefusalDetail detail) {
    switch (detail) {
      case RefusalDetail.Plain plain -> out.number(1, PLAIN.indexOf(plain));
      case RefusalDetail.MissingRight(var user, var isWrite, var key) -> {
        out.text(2, user);
        out.flag(3, isWrite);
        out.bytesAlways(4, key.unsafeBytes());
      }
      case RefusalDetail.MissingMemberRight(var member, var key) -> {
        out.bytesAlways(4, key.unsafeBytes());
        out.text(5, member);
      }
    }
  }

  /// A detail of a later release counts as none.
  static RefusalDetail read(WireReader in) throws BadMessage {
    long plain = in.number(1);
    String user = in.text(2);
    boolean isWrite = in.flag(3);
    if (!in.has(4)) {
      return plain > 0 && plain < PLAIN.size() ? PLAIN.get((int) plain) : RefusalDetail.Plain.NONE;
    }
    var key = ModelCodec.key(in, 4);
    String member = in.text(5);
    return member.isEmpty()
        ? new RefusalDetail.MissingRight(user, isWrite, key)
        : new RefusalDetail.MissingMemberRight(member, key);
  }
}
