package meridian.wire;

import meridian.txn.ClientMessage.MetadataPage;
import meridian.txn.ClientMessage.ReadMetadata;
import meridian.txn.ClientMessage.RestoreMetadata;
import meridian.txn.ClientMessage.RestoreMetadata.Step;
import meridian.txn.MetadataRow;

/// Writes and reads the messages that back up and restore metadata.
final class MetadataCodec {
  private static final Step[] STEPS = Step.values();

  private MetadataCodec() {}

  static void read(WireWriter out, ReadMetadata read) {
    out.number(1, read.id());
    ModelCodec.ts(out, 2, read.at());
    out.bytes(3, read.from().unsafeBytes());
  }

  static ReadMetadata read(WireReader in) throws BadMessage {
    return new ReadMetadata(in.number(1), ModelCodec.ts(in, 2), ModelCodec.key(in, 3));
  }

  static void restore(WireWriter out, RestoreMetadata restore) {
    out.number(1, restore.id());
    out.choice(2, restore.step());
    out.list(3, restore.rows(), MetadataCodec::row);
  }

  static RestoreMetadata restore(WireReader in) throws BadMessage {
    return new RestoreMetadata(in.number(1), in.choice(2, STEPS), in.list(3, MetadataCodec::row));
  }

  static void page(WireWriter out, MetadataPage page) {
    out.number(1, page.id());
    out.list(2, page.rows(), MetadataCodec::row);
  }

  static MetadataPage page(WireReader in) throws BadMessage {
    return new MetadataPage(in.number(1), in.list(2, MetadataCodec::row));
  }

  private static void row(WireWriter out, MetadataRow row) {
    out.text(1, row.kind());
    out.text(2, row.name());
    out.bytes(3, row.key().unsafeBytes());
    out.bytes(4, row.value().unsafeBytes());
  }

  private static MetadataRow row(WireReader in) throws BadMessage {
    return new MetadataRow(in.text(1), in.text(2), ModelCodec.key(in, 3), ModelCodec.value(in, 4));
  }
}
