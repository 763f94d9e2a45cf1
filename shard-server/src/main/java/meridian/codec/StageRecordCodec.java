package meridian.codec;

import meridian.entry.Command;
import meridian.entry.Stage;
import meridian.model.TxnId;
import meridian.wire.BadMessage;
import meridian.wire.ModelCodec;
import meridian.wire.StageCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// Encodes and decodes the log commands and the metadata of stages in `record.proto`.
final class StageRecordCodec {
  private StageRecordCodec() {}

  static void command(WireWriter out, Command.OfStage command) {
    out.message(1, command.stage(), ModelCodec::txnId);
    switch (command) {
      case Command.StageBlock block -> out.message(2, block, StageRecordCodec::block);
      case Command.InstallStage step -> out.message(3, step, StageRecordCodec::install);
      case Command.DropStage drop -> out.message(4, drop.reason(), ModelCodec::reason);
    }
  }

  static Command.OfStage command(WireReader in) throws BadMessage {
    TxnId stage = in.message(1, ModelCodec::txnId);
    return switch (in.field()) {
      case 2 ->
          in.message(
              2,
              body ->
                  new Command.StageBlock(
                      stage, body.smallNatural(1), body.message(2, StageCodec::block)));
      case 3 ->
          in.message(
              3,
              body ->
                  new Command.InstallStage(
                      stage, StageCodec.writes(body, 1), body.message(2, ModelCodec::range)));
      case 4 -> new Command.DropStage(stage, in.message(4, ModelCodec::reason));
      default -> throw ModelCodec.unknownCase(in);
    };
  }

  private static void block(WireWriter out, Command.StageBlock block) {
    out.number(1, block.rebuilds());
    out.message(2, block.block(), StageCodec::request);
  }

  private static void install(WireWriter out, Command.InstallStage step) {
    StageCodec.writes(out, 1, step.rows());
    out.message(2, step.rest(), ModelCodec::range);
  }

  static void stage(WireWriter out, Stage stage) {
    out.message(1, stage.id(), ModelCodec::txnId);
    out.message(2, stage.owner(), ModelCodec::txnId);
    out.number(3, stage.slot());
    out.number(4, stage.rebuilds());
    out.number(5, stage.blocks());
    out.fixed(6, stage.hash());
    out.message(7, stage.span(), ModelCodec::range);
    out.message(8, stage.written(), ModelCodec::range);
    out.list(9, stage.held(), ModelCodec::range);
    out.list(10, stage.deletions(), StageRecordCodec::deletion);
    out.list(11, stage.discarded(), StageRecordCodec::discarded);
    switch (stage.phase()) {
      case Stage.Open _ -> out.flag(12, true);
      case Stage.Voted _ -> out.flag(13, true);
      case Stage.Committed commit -> out.message(14, commit, StageRecordCodec::committed);
    }
    out.list(15, stage.granted(), ModelCodec::range);
  }

  static Stage stage(WireReader in) throws BadMessage {
    return new Stage(
        in.message(1, ModelCodec::txnId),
        in.message(2, ModelCodec::txnId),
        in.natural(3),
        in.smallNatural(4),
        in.smallNatural(5),
        in.fixed(6),
        in.message(7, ModelCodec::range),
        in.message(8, ModelCodec::range),
        in.list(9, ModelCodec::range),
        in.list(
            10, one -> new Stage.Deletion(one.smallNatural(1), one.message(2, ModelCodec::range))),
        in.list(11, one -> new Stage.Discarded(one.smallNatural(1), one.smallNatural(2))),
        phase(in),
        in.list(15, ModelCodec::range));
  }

  private static Stage.Phase phase(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 12 -> ModelCodec.present(in, 12, new Stage.Open());
      case 13 -> ModelCodec.present(in, 13, new Stage.Voted());
      case 14 -> in.message(14, StageRecordCodec::committed);
      default -> throw ModelCodec.unknownCase(in);
    };
  }

  private static void deletion(WireWriter out, Stage.Deletion deletion) {
    out.number(1, deletion.block());
    out.message(2, deletion.keys(), ModelCodec::range);
  }

  private static void discarded(WireWriter out, Stage.Discarded blocks) {
    out.number(1, blocks.keep());
    out.number(2, blocks.through());
  }

  private static void committed(WireWriter out, Stage.Committed commit) {
    out.message(1, commit.txn(), ModelCodec::txnId);
    out.list(2, commit.authors(), (author, user) -> author.text(1, user));
    ModelCodec.ts(out, 3, commit.ts());
    out.number(4, commit.slot());
    out.flag(5, commit.hasEarlyRows());
  }

  private static Stage.Committed committed(WireReader in) throws BadMessage {
    return new Stage.Committed(
        in.message(1, ModelCodec::txnId),
        in.list(2, author -> author.text(1)),
        ModelCodec.ts(in, 3),
        in.natural(4),
        in.flag(5));
  }
}
