package meridian.ledger.audit;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import meridian.exit.ExitCode;
import meridian.ledger.format.Block;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.ExportSegment;
import meridian.ledger.format.Head;
import meridian.ledger.format.Header;
import meridian.ledger.format.Heads;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.Proof;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.TxnId;

/// Finds records by their time, and builds their proofs.
///
/// @param recipient the heads that the proof will be checked against, if known
public record Prover(List<CertifiedChain> chains, Heads recipient, Consumer<Header> progress) {
  /// The time span searched first for a record. Most transactions end within this time of their
  /// start.
  private static final long SEARCH_WINDOW_MILLIS = 5_000;

  /// Searches for the transaction's commit, only near its start time.
  public Optional<Proof> commitNearStart(TxnId txn) {
    return findNear(txn.begin(), record -> hasRun(txn, record))
        .map(proof -> withAuthor(txn, proof));
  }

  /// Proves a transaction's outcome, scanning whole chains if necessary. A commit in any shard
  /// takes precedence, since an uninvolved shard may record an abort when asked for the outcome.
  public Optional<Proof> outcome(TxnId txn) {
    return commitNearStart(txn)
        .or(
            () ->
                find(Timestamp.ZERO, Timestamp.MAX, record -> hasRun(txn, record))
                    .map(proof -> withAuthor(txn, proof)))
        .or(() -> find(Timestamp.ZERO, Timestamp.MAX, new ChainRecord.Aborted(txn)::equals));
  }

  /// Proves what the program that committed at `ts` read from a key. The chain records a program's
  /// reads (rule T2), so they cannot be altered afterwards.
  public Optional<Proof> read(Key key, Timestamp ts) {
    Predicate<ChainRecord> isWanted =
        record ->
            record instanceof ChainRecord.Read read
                && read.key().equals(key)
                && read.ts().equals(ts);
    return findNear(ts, isWanted).or(() -> find(Timestamp.ZERO, ts, isWanted));
  }

  /// Prefers the record that proves both a commit and its author, if the ledger has one.
  private Proof withAuthor(TxnId txn, Proof outcome) {
    Timestamp ts = ExportVerifier.commitTimestamp(ChainRecord.decode(outcome.record()));
    Timestamp from = Timestamp.min(ts, outcome.header().closed()).minusMillis(SEARCH_WINDOW_MILLIS);
    return find(
            from,
            ts,
            record ->
                record instanceof ChainRecord.Author author
                    && author.txn().equals(txn)
                    && author.ts().equals(ts)
                    && !author.user().isEmpty())
        .filter(proof -> isUnderRecipientHead(proof) || !isUnderRecipientHead(outcome))
        .orElse(outcome);
  }

  private boolean isUnderRecipientHead(Proof proof) {
    return recipient
        .of(proof.header().shard())
        .filter(kept -> kept.header().equals(proof.head().header()))
        .isPresent();
  }

  private static boolean hasRun(TxnId txn, ChainRecord record) {
    return (record instanceof ChainRecord.Committed committed && committed.txn().equals(txn))
        || (record instanceof ChainRecord.Ran ran && ran.txn().equals(txn));
  }

  private Optional<Proof> findNear(Timestamp ts, Predicate<ChainRecord> isWanted) {
    return find(
        ts.minusMillis(SEARCH_WINDOW_MILLIS), ts.plusMillis(SEARCH_WINDOW_MILLIS), isWanted);
  }

  private Optional<Proof> find(Timestamp from, Timestamp through, Predicate<ChainRecord> isWanted) {
    return chains.stream()
        .flatMap(chain -> scan(chain, from, through, isWanted).stream())
        .findFirst();
  }

  private Optional<Proof> scan(
      CertifiedChain chain, Timestamp from, Timestamp through, Predicate<ChainRecord> isWanted) {
    long height = chain.heightAt(from);
    while (height <= chain.lastHeight()) {
      ExportSegment segment = chain.read(height, chain.lastHeight());
      for (Block block : segment.blocks()) {
        progress.accept(block.header());
        List<ChainRecord> records = block.records();
        for (int index = 0; index < records.size(); index++) {
          if (isWanted.test(records.get(index))) {
            return Optional.of(prove(chain, block, index));
          }
        }
        if (block.header().closed().isAfter(through)) {
          return Optional.empty();
        }
      }
      height = segment.endHeight();
    }
    return Optional.empty();
  }

  private Proof prove(CertifiedChain chain, Block block, int index) {
    Optional<Head> kept = recipient.of(chain.shard());
    Head head =
        kept.filter(known -> known.header().height() >= block.header().height())
            .orElse(chain.certified());
    if (head.header().height() > chain.lastHeight()) {
      throw new AuditException(
          ExitCode.USAGE,
          "the chain of shard " + chain.shard() + " ends before --head: use a newer export");
    }
    if (block.header().height() > head.header().height()) {
      throw new InvalidChain(chain.shard(), block.header().height(), "no head certifies the block");
    }
    head.verify(_ -> true);
    Proof proof = Proof.of(chain, block, index, head);
    return recipient.byShard().isEmpty()
        ? proof.compact()
        : proof.after(kept.map(known -> known.signers().epoch()).orElse(0));
  }
}
