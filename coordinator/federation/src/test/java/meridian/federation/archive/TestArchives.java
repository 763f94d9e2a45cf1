package meridian.federation.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Header;
import meridian.federation.block.Phase;
import meridian.federation.entry.Entry;
import meridian.federation.entry.Request;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.TestFederation;
import meridian.federation.membership.View;
import meridian.federation.validate.TestParts;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.Now;
import meridian.storage.StoreUnusable;
import meridian.storage.records.BufferedRecords;

/// The archives of one shard over a given chain. Every message passes through its codec.
final class TestArchives {
  static final ShardId SHARD = new ShardId(1);
  static final Configuration FIRST = configuration(0, true, 1, 2, 3, 4);
  static final Committee SIGNERS = new Committee(TestFederation.domain(FIRST), FIRST, SHARD);
  static final ChainHead GENESIS = ChainHead.genesis(FIRST, SHARD);

  /// Two segments of one block each, and then a block two days later.
  static final List<CommittedBlock> CHAIN = chain("true");

  final class Site implements ArchiveHost {
    final DamageableStore disk = new DamageableStore();
    final BufferedRecords records = new BufferedRecords(disk);
    final SortedMap<Long, CommittedBlock> blocks = new TreeMap<>();
    final Set<NodeId> liars = new TreeSet<>();
    final List<CommittedBlock> served = new ArrayList<>();
    final NodeId self;
    final ArchiveBudget budget = new ArchiveBudget();
    Archive archive = new Archive(GENESIS, records, this);
    UnaryOperator<StoredSegment> forges = reply -> reply;

    Site(int number) {
      self = new NodeId(number);
    }

    void damageFirstSegment() {
      disk.commit(records.drain());
      assertEquals(List.of(), records.drain());
      disk.damageNextRead();
      assertThrows(StoreUnusable.class, () -> records.table(SHARD, 'S').get(1));
    }

    boolean isWhole() {
      return new SegmentStore(records, SHARD).containing(1).orElseThrow().whole().isPresent();
    }

    Optional<Block> read() {
      var _ = archive.read(1);
      run();
      return archive.read(1).map(segment -> segment.block(1));
    }

    @Override
    public NodeId self() {
      return self;
    }

    @Override
    public ArchiveBudget budget() {
      return budget;
    }

    @Override
    public Committee committee() {
      return new Committee(SIGNERS.domain(), configuration, SHARD);
    }

    @Override
    public Header applied() {
      return applied;
    }

    @Override
    public boolean isValid(CommitProof proof) {
      return proof.isValid(SIGNERS);
    }

    @Override
    public Optional<CommittedBlock> committed(long height) {
      return Optional.ofNullable(blocks.get(height));
    }

    @Override
    public Header anchorFor(long height) {
      return blocks.tailMap(height).values().stream()
          .map(found -> found.block().header())
          .findFirst()
          .orElse(applied);
    }

    @Override
    public long agreedFirstHeight() {
      return firstHeight;
    }

    @Override
    public boolean tryDeleteBelow(long height) {
      blocks.headMap(height).clear();
      return true;
    }

    @Override
    public boolean isFlushing() {
      return false;
    }

    @Override
    public void restore(Segment segment) {}

    @Override
    public boolean tryRelease(Segment segment) {
      blocks.headMap(segment.through() + 1).clear();
      return true;
    }

    @Override
    public void send(NodeId to, ArchiveMessage message) {
      ArchiveMessage sent =
          message instanceof ArchiveMessage.Reply(StoredSegment reply)
              ? new ArchiveMessage.Reply(forges.apply(reply))
              : message;
      if (sites.containsKey(to)) {
        network.add(
            () ->
                site(to.number())
                    .archive
                    .receive(
                        self,
                        Decoder.decode(Encoder.encode(sent::write), ArchiveMessage::read),
                        now));
      }
    }

    @Override
    public void sendChain(NodeId to, List<CommittedBlock> chain) {
      served.addAll(chain);
    }

    @Override
    public void reportWrongShare(NodeId sender) {
      liars.add(sender);
    }
  }

  Configuration configuration = FIRST;
  long firstHeight = 1;
  Header applied = CHAIN.getLast().block().header();
  Now now = new Now(0, 0);
  private final SortedMap<NodeId, Site> sites = new TreeMap<>();
  private final Deque<Runnable> network = new ArrayDeque<>();

  TestArchives() {
    this(CHAIN);
  }

  TestArchives(List<CommittedBlock> chain) {
    for (int number = 1; number <= 4; number++) {
      Site site = join(number);
      chain.forEach(block -> site.blocks.put(block.block().height(), block));
    }
  }

  static Configuration configuration(int number, boolean dispersed, int... members) {
    return new Configuration(
        "test",
        number,
        1,
        IntStream.of(members).mapToObj(TestFederation::member).toList(),
        List.of(),
        List.of(),
        List.of(),
        dispersed);
  }

  static List<CommittedBlock> chain(String variant) {
    var checkpoint = new Request.Retain(Timestamp.ofMillis(variant.length()), Timestamp.ZERO, true);
    Value entry = new Entry(TestParts.signed(1, SHARD, checkpoint), Optional.empty()).encode();
    return chain(List.of(entry));
  }

  static List<CommittedBlock> chain(List<Value> entries) {
    List<CommittedBlock> chain = new ArrayList<>();
    ChainHead head = GENESIS;
    for (int hour : new int[] {1, 2, 50}) {
      Block block = child(head, hour * 3_600_000L, hour < 50 ? entries : List.of());
      chain.add(new CommittedBlock(block, certify(block.header())));
      head = head.append(block);
    }
    return chain;
  }

  static Block child(ChainHead head, long millis, List<Value> entries) {
    return head.child(
        View.first(FIRST),
        false,
        Timestamp.ofMillis(millis),
        new BlockContents(Timestamp.ZERO, entries, Optional.empty()));
  }

  static CommitProof certify(Header header) {
    return CommitProof.of(TestFederation.certify(SIGNERS, Phase.COMMIT, header));
  }

  /// Starts a replica as after a state transfer at block 2.
  Site join(int number) {
    var site = new Site(number);
    site.blocks.put(3L, CHAIN.getLast());
    sites.put(site.self, site);
    return site;
  }

  void stop(int number) {
    sites.remove(new NodeId(number));
  }

  Site site(long number) {
    return Objects.requireNonNull(sites.get(new NodeId(number)));
  }

  void run() {
    for (int step = 0; step < 30; step++) {
      now = new Now(now.monotonicMicros() + 300_000, 0);
      sites.values().forEach(site -> site.archive.tick(now));
      while (!network.isEmpty()) {
        network.remove().run();
      }
    }
  }
}
