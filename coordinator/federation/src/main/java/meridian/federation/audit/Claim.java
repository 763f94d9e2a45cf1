package meridian.federation.audit;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.entry.Decision;
import meridian.federation.block.BlockContents;
import meridian.federation.entry.Entry;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.KeyRange;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.state.ProgramEffects;

/// The statement that a [ClaimProof] proves.
public sealed interface Claim {
  /// An outcome or a read, as an ordinary cluster's ledger records it. Transaction ids are tagged
  /// with their member's number.
  record Effect(ChainRecord record) implements Claim {}

  record Noted(Hash file) implements Claim {}

  /// Returns the claims that follow from one entry, or from a YES and its decision in the same
  /// shard.
  ///
  /// @param owned the key range of that shard
  static List<Claim> allOf(List<Entry> entries, KeyRange owned) {
    Entry first = entries.getFirst();
    Entry last = entries.getLast();
    if (!(first.submission() instanceof SignedRequest signed)
        || entries.size() != (undecided(first).isPresent() ? 2 : 1)
        || !undecided(first).equals(decided(last))) {
      return List.of();
    }
    return switch (signed.request()) {
      case Request.Note(Hash file) -> List.of(new Noted(file));
      case Request.Retain _, Request.Prune _ -> List.of();
      case Request.Vote(TxnPart part)
          when last.verdict().orElse(null) instanceof Decision.Commit commit ->
          effects(part, commit, owned).stream().<Claim>map(Effect::new).toList();
      case Request.OfTxn refused -> List.of(new Effect(new ChainRecord.Aborted(refused.txn())));
    };
  }

  /// Returns the multi-shard transaction on which an entry votes YES, if any.
  static Optional<TxnId> undecided(Entry entry) {
    return entry.submission() instanceof SignedRequest signed
            && signed.request() instanceof Request.Vote(TxnPart part)
            && !part.isOnlyParticipant()
        ? entry.verdict().filter(Decision.Commit.class::isInstance).map(_ -> part.txn())
        : Optional.empty();
  }

  static Optional<TxnId> decided(Entry entry) {
    return entry.submission() instanceof Submission.Decide decide
        ? Optional.of(decide.txn())
        : Optional.empty();
  }

  private static List<ChainRecord> effects(TxnPart part, Decision.Commit commit, KeyRange owned) {
    if (!part.hasPrograms()) {
      // Derive no commit claim from a part without writes. A client's `Batch` whose precondition
      // has failed commits as a read-only transaction, and must not be provable as a success (rule
      // T26).
      return part.writes().isEmpty()
          ? List.of()
          : List.of(new ChainRecord.Committed(part.txn(), commit.ts()));
    }
    ProgramEffects effects = ProgramEffects.of(part, commit.inputs());
    if (part.isOfClient() && part.programs().size() == 1 && !effects.isCompleted(0)) {
      // Report a program that ended without effect as aborted, or an application could rely on
      // writes that never happened (rule Q14).
      return List.of(new ChainRecord.Aborted(part.txn()));
    }
    List<ChainRecord> records = new ArrayList<>();
    for (int i = 0; i < effects.ends().size(); i++) {
      records.add(
          new ChainRecord.Ran(part.programs().get(i).txn(), commit.ts(), effects.isCompleted(i)));
    }
    commit
        .inputs()
        .values()
        .forEach(
            (key, value) -> {
              if (owned.contains(key)) {
                records.add(new ChainRecord.Read(key, commit.ts(), value));
              }
            });
    return records;
  }

  /// Returns the transaction whose outcome this claim states, if any.
  default Optional<TxnId> txn() {
    return switch (this) {
      case Effect(ChainRecord.Committed committed) -> Optional.of(committed.txn());
      case Effect(ChainRecord.Ran ran) -> Optional.of(ran.txn());
      case Effect(ChainRecord.Aborted aborted) -> Optional.of(aborted.txn());
      case Effect _, Noted _ -> Optional.empty();
    };
  }

  static Claim read(Decoder in) {
    return in.flag()
        ? new Noted(Hash.read(in))
        : new Effect(ChainRecord.decode(Value.wrap(in.bytes(BlockContents.BYTES_MAX))));
  }

  default void write(Encoder out) {
    switch (this) {
      case Noted noted -> out.flag(true).hash(noted.file);
      case Effect effect -> out.flag(false).value(effect.record.encode());
    }
  }
}
