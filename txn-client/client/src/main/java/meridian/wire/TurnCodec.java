package meridian.wire;

import java.util.List;
import meridian.model.Key;
import meridian.model.TxnId;
import meridian.txn.Turns;

/// Encodes and decodes the messages of `model.proto` that concern turns.
public final class TurnCodec {
  private TurnCodec() {}

  public static void claim(WireWriter out, Turns.Claim claim) {
    out.message(1, claim.txn(), ModelCodec::txnId);
    out.number(2, claim.step());
    keys(out, 3, claim.keys());
    out.number(4, claim.terms().takeMax());
    out.number(5, claim.terms().patienceMicros());
    out.flag(6, claim.terms().isFirm());
    out.flag(7, claim.terms().isOnlyIfNear());
    out.flag(8, claim.holdsTurns());
    out.flag(9, claim.terms().isShared());
  }

  public static Turns.Claim claim(WireReader in) throws BadMessage {
    TxnId txn = in.message(1, ModelCodec::txnId);
    int step = in.smallNatural(2);
    List<Key> keys = keys(in, 3);
    var terms = new Turns.Terms(in.smallNatural(4), in.natural(5), in.flag(6), in.flag(7), false);
    boolean holdsTurns = in.flag(8);
    return new Turns.Claim(txn, step, keys, terms.shared(in.flag(9)), holdsTurns);
  }

  /// Writes nothing for the answer to a read without a claim.
  public static void answer(WireWriter out, int field, Turns.Answer answer) {
    if (!answer.equals(Turns.Answer.NONE)) {
      out.message(
          field,
          answer,
          (body, same) -> {
            keys(body, 1, same.granted());
            keys(body, 2, same.busy());
            body.number(3, same.waitedMicros());
          });
    }
  }

  public static Turns.Answer answer(WireReader in, int field) throws BadMessage {
    return in.optional(
            field, body -> new Turns.Answer(keys(body, 1), keys(body, 2), body.natural(3)))
        .orElse(Turns.Answer.NONE);
  }

  public static void queued(WireWriter out, Turns.Wait wait) {
    out.bytes(1, wait.key().unsafeBytes());
    out.list(2, wait.blockers(), ModelCodec::txnId);
  }

  public static Turns.Wait queued(WireReader in) throws BadMessage {
    return new Turns.Wait(ModelCodec.key(in, 1), in.list(2, ModelCodec::txnId));
  }

  public static void renewal(WireWriter out, Turns.Renewal renewal) {
    out.message(1, renewal.txn(), ModelCodec::txnId);
    out.number(2, renewal.step());
    keys(out, 3, renewal.held());
    keys(out, 4, renewal.others());
    out.flag(5, renewal.isFirm());
    out.list(6, renewal.blockers(), ModelCodec::txnId);
    keys(out, 7, renewal.shared());
  }

  public static Turns.Renewal renewal(WireReader in) throws BadMessage {
    return new Turns.Renewal(
        in.message(1, ModelCodec::txnId),
        in.smallNatural(2),
        keys(in, 3),
        keys(in, 4),
        in.flag(5),
        in.list(6, ModelCodec::txnId),
        keys(in, 7));
  }

  private static void keys(WireWriter out, int field, List<Key> keys) {
    out.list(field, keys, (body, key) -> body.bytes(1, key.unsafeBytes()));
  }

  private static List<Key> keys(WireReader in, int field) throws BadMessage {
    return in.list(field, body -> ModelCodec.key(body, 1));
  }
}
