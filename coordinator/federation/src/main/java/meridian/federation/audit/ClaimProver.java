package meridian.federation.audit;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import meridian.federation.block.Block;
import meridian.federation.block.CommitProof;
import meridian.federation.block.Header;
import meridian.federation.entry.Entry;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.Receipt;
import meridian.federation.membership.Configuration;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;

/// Finds claims in the chains, and builds their proofs.
///
/// @param recipient the heads that the proof will be checked against, if known
public record ClaimProver(
    ChainSource chains, Optional<CertifiedHeads> recipient, Consumer<Header> progress) {
  /// The time span searched first for a claim. Most transactions end within this time of their
  /// start.
  private static final long SEARCH_WINDOW_MILLIS = 5_000;

  private record Located(Entry entry, long height, int index) {}

  public ClaimProver {
    recipient.ifPresent(heads -> heads.requireContinuedBy(chains));
  }

  /// Proves a transaction's outcome. A commit in any shard takes precedence, since an uninvolved
  /// shard may record an abort.
  ///
  /// @param txn the transaction id, without the member number that the chain adds to it
  public Optional<ClaimProof> outcome(TxnId txn, String member) {
    ConfigurationHistory lineage = chains.heads().lineage();
    List<TxnId> tagged =
        IntStream.iterate(0, lineage::has, number -> number + 1)
            .mapToObj(lineage::get)
            .flatMap(configuration -> configuration.members().stream())
            .filter(one -> one.name().equals(member))
            .map(one -> MemberTxnIds.tag(txn, one.number()))
            .distinct()
            .toList();
    if (tagged.isEmpty()) {
      throw new IllegalArgumentException("the federation has no member '" + member + "'");
    }
    Predicate<Claim> isOutcome = claim -> claim.txn().filter(tagged::contains).isPresent();
    List<ShardId> shards = lineage.first().shards();
    return findAround(
            txn.begin(),
            shards,
            isOutcome.and(claim -> !(claim instanceof Claim.Effect(ChainRecord.Aborted _))))
        .or(
            () ->
                shards.stream().anyMatch(shard -> mayHavePruned(shard, txn))
                    ? Optional.empty()
                    : findAround(txn.begin(), shards, isOutcome));
  }

  /// Whether a pruned block may have a vote on a transaction. An abort elsewhere then proves
  /// nothing.
  private boolean mayHavePruned(ShardId shard, TxnId txn) {
    long first = chains.firstHeight(shard);
    return first > 1
        && !txn.begin()
            .isAfter(
                chains
                    .header(shard, first)
                    .time()
                    .plusMillis(Limits.TXN_MILLIS_MAX + SEARCH_WINDOW_MILLIS));
  }

  /// Proves the value that the program committed at `ts` read from a key. The chain records the
  /// values that programs read, so that record serves as the proof, and replicas need not maintain
  /// a Merkle tree over all keys (rule T2).
  public Optional<ClaimProof> read(Key key, Timestamp ts) {
    Configuration first = chains.heads().lineage().first();
    return findAround(
        ts,
        first.shards().stream().filter(shard -> first.range(shard).contains(key)).toList(),
        claim ->
            claim instanceof Claim.Effect(ChainRecord.Read read)
                && read.key().equals(key)
                && read.ts().equals(ts));
  }

  public Optional<ClaimProof> note(Hash file) {
    return findAround(
        chains.heads().of(ShardId.DIRECTORY).header().time(),
        List.of(ShardId.DIRECTORY),
        new Claim.Noted(file)::equals);
  }

  /// Searches for a claim near the time `likely`, and scans whole chains only if that finds
  /// nothing.
  private Optional<ClaimProof> findAround(
      Timestamp likely, List<ShardId> shards, Predicate<Claim> isWanted) {
    return shards.stream()
        .flatMap(
            shard ->
                scan(
                    shard,
                    chains.heightAt(shard, likely.minusMillis(SEARCH_WINDOW_MILLIS)),
                    likely.plusMillis(SEARCH_WINDOW_MILLIS),
                    isWanted)
                    .stream())
        .findFirst()
        .or(
            () ->
                shards.stream()
                    .flatMap(
                        shard ->
                            scan(shard, chains.firstHeight(shard), Timestamp.MAX, isWanted)
                                .stream())
                    .findFirst());
  }

  private Optional<ClaimProof> scan(
      ShardId shard, long from, Timestamp through, Predicate<Claim> isWanted) {
    KeyRange owned = chains.heads().lineage().first().range(shard);
    long last = chains.heads().of(shard).header().height();
    Map<TxnId, Located> prepared = new TreeMap<>();
    for (long height = from;
        height <= last && !chains.header(shard, height).time().isAfter(through);
        height++) {
      for (Located next : entries(shard, height)) {
        Claim.undecided(next.entry).ifPresent(txn -> prepared.put(txn, next));
        List<Located> basis =
            Claim.decided(next.entry)
                .map(prepared::remove)
                .map(vote -> List.of(vote, next))
                .orElse(List.of(next));
        Optional<Claim> found =
            Claim.allOf(basis.stream().map(Located::entry).toList(), owned).stream()
                .filter(isWanted)
                .findFirst();
        if (found.isPresent()) {
          return Optional.of(prove(shard, basis, found.get()));
        }
      }
    }
    return Optional.empty();
  }

  private List<Located> entries(ShardId shard, long height) {
    Block block = chains.segment(shard, height).block(height);
    progress.accept(block.header());
    List<Value> leaves = block.entries();
    return IntStream.range(0, leaves.size())
        .filter(i -> !Receipt.isReceipt(leaves.get(i)))
        .mapToObj(i -> new Located(Entry.decode(leaves.get(i)), height, i))
        .toList();
  }

  private ClaimProof prove(ShardId shard, List<Located> basis, Claim claim) {
    CommitProof head =
        recipient
            .map(heads -> heads.of(shard))
            .filter(kept -> kept.header().height() >= basis.getLast().height)
            .orElse(chains.heads().of(shard));
    return new ClaimProof(
        chains.heads().lineage(),
        head,
        basis.stream().map(entry -> include(entry, head.header())).toList(),
        claim);
  }

  private ClaimProof.Inclusion include(Located entry, Header head) {
    Block block = chains.segment(head.shard(), entry.height).block(entry.height);
    return new ClaimProof.Inclusion(
        block.entries().get(entry.index),
        entry.index,
        block.tree().inclusionProof(entry.index, block.entries().size()),
        block.header(),
        entry.height == head.height()
            ? List.of()
            : chains.tree(head.shard()).inclusionProof(entry.height, head.height()));
  }
}
