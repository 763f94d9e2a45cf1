package meridian.wire;

import java.util.List;
import meridian.model.StageAnswer;
import meridian.model.StageRequest;
import meridian.model.Write;

/// Encodes and decodes the messages about stages in `model.proto`.
public final class StageCodec {
  private StageCodec() {}

  static void receipt(WireWriter out, Write.Staged receipt) {
    out.message(1, receipt.stage(), ModelCodec::txnId);
    out.number(2, receipt.blocks());
    out.fixed(3, receipt.hash());
    out.message(4, receipt.keys(), ModelCodec::range);
    out.list(5, receipt.deleted(), ModelCodec::range);
    out.list(6, receipt.granted(), ModelCodec::range);
  }

  static Write.Staged receipt(WireReader in) throws BadMessage {
    return new Write.Staged(
        in.message(1, ModelCodec::txnId),
        in.smallNatural(2),
        in.fixed(3),
        in.message(4, ModelCodec::range),
        in.list(5, ModelCodec::range),
        in.list(6, ModelCodec::range));
  }

  /// Writes a list of writes, without decoding a block.
  public static void writes(WireWriter out, int field, List<Write> writes) {
    WriteBlockCodec.writes(out, field, writes);
  }

  /// Reads a list of writes, as a block if they qualify.
  public static List<Write> writes(WireReader in, int field) throws BadMessage {
    return WriteBlockCodec.writes(in, field);
  }

  public static void request(WireWriter out, StageRequest request) {
    switch (request) {
      case StageRequest.Append append -> out.message(1, append, StageCodec::append);
      case StageRequest.Rollback rollback -> out.message(2, rollback, StageCodec::rollback);
      case StageRequest.Read read -> out.message(3, read, StageCodec::read);
      case StageRequest.Renew _ -> out.flag(4, true);
      case StageRequest.Release _ -> out.flag(5, true);
    }
  }

  public static StageRequest request(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 3 -> in.message(3, StageCodec::read);
      case 4 -> ModelCodec.present(in, 4, new StageRequest.Renew());
      case 5 -> ModelCodec.present(in, 5, new StageRequest.Release());
      default -> block(in);
    };
  }

  /// Reads a request that must be a block.
  public static StageRequest.Block block(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 1 -> in.message(1, StageCodec::append);
      case 2 -> in.message(2, StageCodec::rollback);
      default -> throw ModelCodec.unknownCase(in);
    };
  }

  private static void append(WireWriter out, StageRequest.Append append) {
    out.number(1, append.number());
    out.message(2, append.owner(), ModelCodec::txnId);
    ModelCodec.isolation(out, 3, append.isolation());
    ModelCodec.ts(out, 4, append.snapshot());
    out.list(5, append.reads(), ModelCodec::observed);
    writes(out, 6, append.writes());
    out.list(7, append.granted(), ModelCodec::range);
  }

  private static StageRequest.Append append(WireReader in) throws BadMessage {
    return new StageRequest.Append(
        in.smallNatural(1),
        in.message(2, ModelCodec::txnId),
        ModelCodec.isolation(in, 3),
        ModelCodec.ts(in, 4),
        in.list(5, ModelCodec::observed),
        writes(in, 6),
        in.list(7, ModelCodec::range));
  }

  private static void rollback(WireWriter out, StageRequest.Rollback rollback) {
    out.number(1, rollback.number());
    out.message(2, rollback.owner(), ModelCodec::txnId);
    out.number(3, rollback.keep());
  }

  private static StageRequest.Rollback rollback(WireReader in) throws BadMessage {
    return new StageRequest.Rollback(
        in.smallNatural(1), in.message(2, ModelCodec::txnId), in.smallNatural(3));
  }

  private static void read(WireWriter out, StageRequest.Read read) {
    out.number(1, read.blocks());
    out.list(2, read.ranges(), StageCodec::range);
  }

  private static StageRequest.Read read(WireReader in) throws BadMessage {
    return new StageRequest.Read(in.smallNatural(1), in.list(2, StageCodec::range));
  }

  private static void range(WireWriter out, StageRequest.Range range) {
    out.message(1, range.keys(), ModelCodec::range);
    out.number(2, range.limit());
    out.flag(3, range.reverse());
  }

  private static StageRequest.Range range(WireReader in) throws BadMessage {
    return new StageRequest.Range(in.message(1, ModelCodec::range), in.smallNatural(2), in.flag(3));
  }

  public static void answer(WireWriter out, StageAnswer answer) {
    switch (answer) {
      case StageAnswer.Stored stored -> out.message(1, stored, StageCodec::stored);
      case StageAnswer.Rows rows ->
          out.message(2, rows, (body, all) -> body.list(1, all.pages(), StageCodec::page));
      case StageAnswer.Queued _ -> out.flag(3, true);
      case StageAnswer.Retry retry -> out.message(4, retry, StageCodec::retry);
      case StageAnswer.Refused refused -> out.message(5, refused, StageCodec::refused);
      case StageAnswer.Gone gone -> out.message(6, gone.reason(), ModelCodec::reason);
    }
  }

  public static StageAnswer answer(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 1 -> in.message(1, StageCodec::stored);
      case 2 -> in.message(2, body -> new StageAnswer.Rows(body.list(1, StageCodec::page)));
      case 3 -> ModelCodec.present(in, 3, new StageAnswer.Queued());
      case 4 -> in.message(4, StageCodec::retry);
      case 5 -> in.message(5, StageCodec::refused);
      case 6 -> new StageAnswer.Gone(in.message(6, ModelCodec::reason));
      default -> throw ModelCodec.unknownCase(in);
    };
  }

  private static void stored(WireWriter out, StageAnswer.Stored stored) {
    out.message(1, stored.receipt(), StageCodec::receipt);
    out.number(2, stored.slot());
  }

  private static StageAnswer.Stored stored(WireReader in) throws BadMessage {
    return new StageAnswer.Stored(in.message(1, StageCodec::receipt), in.natural(2));
  }

  private static void page(WireWriter out, StageAnswer.Page page) {
    out.list(1, page.writes(), ModelCodec::write);
    out.optional(2, page.rest(), ModelCodec::range);
  }

  private static StageAnswer.Page page(WireReader in) throws BadMessage {
    return new StageAnswer.Page(in.list(1, ModelCodec::write), in.optional(2, ModelCodec::range));
  }

  private static void retry(WireWriter out, StageAnswer.Retry retry) {
    ModelCodec.node(out, 1, retry.leader());
    out.text(2, retry.why());
  }

  private static StageAnswer.Retry retry(WireReader in) throws BadMessage {
    return new StageAnswer.Retry(ModelCodec.node(in, 1), in.text(2));
  }

  private static void refused(WireWriter out, StageAnswer.Refused refused) {
    out.number(1, refused.number());
    out.message(2, refused.reason(), ModelCodec::reason);
    out.flag(3, refused.hasMoved());
  }

  private static StageAnswer.Refused refused(WireReader in) throws BadMessage {
    return new StageAnswer.Refused(
        in.smallNatural(1), in.message(2, ModelCodec::reason), in.flag(3));
  }
}
