package meridian.federation.agreement;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import meridian.federation.agreement.AgreementRecord.Accepted;
import meridian.federation.block.Block;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Header;
import meridian.federation.block.QuorumCertificate;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;
import meridian.model.NodeId;

/// The applied chain and the uncommitted blocks above it. Keeps the application's speculative state
/// on one branch.
final class BlockTree {
  private static final long ENTRY_OVERHEAD_BYTES = 48;

  /// The worst-case heap size of a decoded configuration: one of maximum size that consists of
  /// empty prefixes.
  private static final long CONFIGURATION_HEAP_BYTES = 10L * Configuration.BYTES_MAX;

  private record Link(Block block, ChainHead head) {}

  private final ReplicatedStateMachine application;
  private final AgreementHost host;
  private final Map<Hash, Header> uncommitted = new LinkedHashMap<>();

  /// The uncommitted blocks, except for new-view blocks, which are read from disk when needed. Each
  /// failed view leaves a new-view block behind, and view changes are exempt from the memory
  /// budget, so those blocks could otherwise fill the heap (rule J8).
  private final Map<Hash, Block> inMemory = new LinkedHashMap<>();

  private final Deque<Link> speculative = new ArrayDeque<>();
  private ChainHead applied;
  private boolean hasChanged;

  BlockTree(ChainHead applied, ReplicatedStateMachine application, AgreementHost host) {
    this.applied = applied;
    this.application = application;
    this.host = host;
  }

  ChainHead applied() {
    return applied;
  }

  ChainHead tip() {
    return speculative.isEmpty() ? applied : speculative.getLast().head();
  }

  long speculativeBytes() {
    long bytes = application.computedBytes();
    for (Link link : speculative) {
      bytes += link.block().sizeBytes();
    }
    return bytes;
  }

  /// The most memory that a block takes before it is validated.
  static long untrustedBytes(Block block) {
    return block.sizeBytes()
        + ENTRY_OVERHEAD_BYTES * block.entries().size()
        + (block.header().endsConfiguration() ? CONFIGURATION_HEAP_BYTES : 0);
  }

  /// Charges each in-memory block to its leader's budget, and the speculative state to the budget
  /// of the tip's leader.
  void charge(BlockBudget budget, Committee committee) {
    if (hasChanged) {
      hasChanged = false;
      Map<NodeId, Long> bytes = new TreeMap<>();
      bytes.put(committee.leader(tip().header().view()), speculativeBytes());
      for (Block block : inMemory.values()) {
        bytes.merge(committee.leader(block.header().view()), block.sizeBytes(), Long::sum);
      }
      budget.setAccepted(committee.shard(), bytes);
    }
  }

  /// Whether the application must flush its state before it accepts more blocks.
  boolean isApplicationFull() {
    return application.isFull();
  }

  Optional<Header> header(Hash hash) {
    return Optional.ofNullable(uncommitted.get(hash));
  }

  Optional<Block> find(Hash hash) {
    return header(hash).map(this::load);
  }

  private Block load(Header header) {
    return Objects.requireNonNullElseGet(inMemory.get(header.hash()), () -> host.accepted(header));
  }

  /// Keeps a block until its height is applied, since a later view may build on it (rule A4).
  void store(Block block) {
    if (restore(block)) {
      host.persist(new Accepted(block));
    }
  }

  /// Adds a block without writing it, and returns whether it is new.
  boolean restore(Block block) {
    hasChanged = true;
    Header header = block.header();
    Hash hash = header.hash();
    boolean isNew =
        block.height() > applied.height() && uncommitted.putIfAbsent(hash, header) == null;
    if (isNew && !header.opensView()) {
      inMemory.put(hash, block);
    }
    return isNew;
  }

  /// Returns the blocks after the applied one through `last`, if all are available locally and
  /// extend the applied chain.
  Optional<List<Block>> branch(Header last) {
    if (last.equals(tip().header())) { // This common case needs no hashes.
      return Optional.of(speculative.stream().map(Link::block).toList());
    }
    List<Header> headers = knownSuffix(last);
    Hash root = headers.isEmpty() ? last.hash() : headers.getFirst().parent();
    return root.equals(applied.header().hash())
        ? Optional.of(headers.stream().map(this::load).toList())
        : Optional.empty();
  }

  /// Returns the hash of the highest missing block on the branch that ends at `last`.
  Optional<Hash> missing(Header last) {
    List<Header> headers = knownSuffix(last);
    if (last.height() - headers.size() <= applied.height()) {
      return Optional.empty();
    }
    return Optional.of(headers.isEmpty() ? last.hash() : headers.getFirst().parent());
  }

  private List<Header> knownSuffix(Header last) {
    List<Header> headers = new ArrayList<>();
    for (Header header = uncommitted.get(last.hash());
        header != null;
        header = uncommitted.get(header.parent())) {
      headers.add(header);
    }
    return headers.reversed();
  }

  /// Makes a validated block the tip, and returns whether its branch is complete.
  boolean moveTo(Header header) {
    if (tip().header().equals(header)) {
      return true;
    }
    Optional<List<Block>> branch = branch(header);
    if (branch.isPresent()) {
      rewind();
      for (Block block : branch.get()) {
        application.extend(block);
        push(block);
      }
    }
    return branch.isPresent();
  }

  /// Records that the application has made a block its tip.
  void push(Block block) {
    store(block);
    speculative.add(new Link(block, tip().append(block)));
  }

  void rewind() {
    hasChanged = true;
    speculative.clear();
    application.rewind();
  }

  /// Applies the child of the applied block.
  void apply(CommittedBlock committed) {
    hasChanged = true;
    Block block = committed.block();
    if (!speculative.isEmpty() && !speculative.getFirst().block().header().equals(block.header())) {
      rewind();
    }
    if (speculative.isEmpty()) {
      application.extend(block);
      applied = applied.append(block);
    } else {
      applied = speculative.removeFirst().head();
    }
    uncommitted.values().removeIf(other -> other.height() <= block.height());
    inMemory.keySet().retainAll(uncommitted.keySet());
    application.apply(committed, applied);
  }

  /// Builds the commit proof of a branch's first block from the certificate of its last block.
  CommittedBlock proveFirst(List<Block> branch, QuorumCertificate certificate) {
    Block block = branch.getFirst();
    if (branch.size() == 1) {
      return new CommittedBlock(block, CommitProof.of(certificate));
    }
    long index = block.height();
    MerkleTree later = MerkleTree.of(branch.stream().map(next -> next.header().hash()).toList());
    // Subtrees to the left of the block are complete, so the applied history has their roots (its
    // peaks). The others are computed from the branch.
    MerkleTree history =
        (from, to) ->
            from < index
                ? applied.history().peaks().get(Long.bitCount(from))
                : later.root(from - index, to - index);
    List<Hash> path = history.inclusionProof(index, certificate.header().height());
    return new CommittedBlock(block, new CommitProof(block.header(), path, certificate));
  }
}
