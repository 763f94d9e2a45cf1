package meridian.federation.sending;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.entry.Decision;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Header;
import meridian.federation.block.Phase;
import meridian.federation.entry.Announcement;
import meridian.federation.entry.Arrival;
import meridian.federation.entry.Entry;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.ProvenAnnouncement;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.entry.ProvenReceipt;
import meridian.federation.entry.Receipt;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.ConfigurationProposals;
import meridian.federation.membership.PeerFederation;
import meridian.federation.membership.Peers;
import meridian.federation.membership.Roster;
import meridian.federation.membership.TestFederation;
import meridian.federation.membership.View;
import meridian.federation.validate.BlockBuilder;
import meridian.federation.validate.Eligibility;
import meridian.federation.validate.TestChain;
import meridian.federation.validate.TestParts;
import meridian.federation.validate.Validator;
import meridian.federation.validate.ValidatorState;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.PeerKeys;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.storage.CorruptRecord;
import meridian.storage.StateStore;
import meridian.storage.Version;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;

/// The chain of the shard that has a federation's messages, without agreement. A follower validates
/// each block. Shard 1 has the keys before `m`, and shard 2 the rest.
public final class PeerChain {
  static final ShardId SHARD = TestParts.S2;

  final Configuration first;
  final Validator leader;
  final Validator follower;

  /// A replica that only applies the blocks, as it does while it is damaged.
  private final Validator passive;

  private final MemoryDisk passiveDisk = new MemoryDisk(new WireRecordFormat());
  private final StateStore passiveStore = passiveDisk.openState();

  Timestamp time = Timestamp.ofMillis(TestParts.START_MILLIS);

  /// The last block that has an announcement.
  private Optional<CommittedBlock> announcing = Optional.empty();

  private long sequence;

  PeerChain(Configuration first) {
    this.first = first;
    this.leader = TestChain.validator(first, SHARD);
    this.follower = TestChain.validator(first, SHARD);
    this.passive = TestChain.validator(first, SHARD, passiveStore);
    passive.tolerateDamage();
  }

  /// All federations have the same members and keys.
  public static Configuration federation(String name, int members) {
    return new Configuration(
        name,
        0,
        Configuration.RULES_LATEST,
        TestFederation.configuration(members).members(),
        List.of(),
        List.of(),
        List.of(Key.utf8("m")),
        false);
  }

  public static Peers naming(Configuration peer) {
    return new Peers(List.of(PeerFederation.of(peer, Optional.empty())));
  }

  Configuration configuration() {
    return leader.applied().head().configuration();
  }

  Channel channel() {
    return leader.applied().channels().all().iterator().next();
  }

  Key outgoing(String name) {
    return PeerKeys.outgoing(channel().peer().cluster(), Key.utf8(name));
  }

  private Committee committee(ShardId shard) {
    return new Committee(TestFederation.domain(first), configuration(), shard);
  }

  private CommitProof certified(Header header) {
    return CommitProof.of(TestFederation.certify(committee(header.shard()), Phase.COMMIT, header));
  }

  /// Returns the proof of a block of another shard.
  private CommitProof elsewhere(ShardId shard, BlockContents contents) {
    return certified(
        ChainHead.genesis(configuration(), shard)
            .child(View.first(configuration()), false, time, contents)
            .header());
  }

  ProvenConfiguration change(Configuration next) {
    var contents = new BlockContents(Timestamp.ZERO, List.of(), Optional.of(next));
    var proven = new ProvenConfiguration(next, elsewhere(ShardId.DIRECTORY, contents));
    commit(proven);
    return proven;
  }

  ProvenConfiguration changePeers(Peers peers) {
    return change(ConfigurationProposals.enact(configuration(), configuration().withPeers(peers)));
  }

  boolean takes(Submission submission) {
    return follower.admission().admits(submission)
        && follower.eligibility(submission) == Eligibility.READY;
  }

  Block build(Submission... submissions) {
    BlockBuilder block = leader.begin(time);
    List.of(submissions).forEach(block::add);
    return child(block.finish());
  }

  Block child(BlockContents contents) {
    return leader.applied().head().child(View.first(configuration()), false, time, contents);
  }

  /// Commits a block, and returns the verdict of its first entry.
  Optional<Decision> commit(Submission... submissions) {
    Block block = build(submissions);
    follower.validate(block);
    if (block.entries().stream().anyMatch(Announcement::isAnnouncement)) {
      announcing = Optional.of(new CommittedBlock(block, certified(block.header())));
    }
    ChainHead head = leader.applied().head().append(block);
    leader.apply(head, _ -> {});
    follower.apply(head, _ -> {});
    byte[] stored = Encoder.encode(leader.applied()::write);
    passive.extend(block);
    passive.apply(head, _ -> {});
    assertEquals(Value.wrap(stored), Value.wrap(Encoder.encode(passive.applied()::write)));
    assertEquals(
        Value.wrap(stored),
        Value.wrap(Encoder.encode(Decoder.decode(stored, ValidatorState::read)::write)));
    return block.entries().stream().findFirst().flatMap(leaf -> Entry.decode(leaf).verdict());
  }

  /// Damages a key of the replica that only applies the blocks.
  void damage(Key key) {
    passiveStore.flush(passive.state().versions().flush(passive.state().tables()));
    passive.state().versions().flushed();
    assertTrue(passiveDisk.corruptVersion(SHARD, key, () -> 0)); // its newest version
    assertThrows(CorruptRecord.class, () -> passive.state().latest(key));
  }

  void after(long millis) {
    time = time.plusMillis(millis);
    commit();
  }

  TxnId id(int member) {
    return MemberTxnIds.tag(new TxnId(time, 1, sequence++, 0), member);
  }

  TxnPart local(int member, Write... writes) {
    return TestParts.part(id(member), SHARD, List.of(SHARD), List.of(), List.of(writes));
  }

  TxnPart across(List<Observed> reads, Write... writes) {
    return TestParts.part(id(1), SHARD, TestParts.BOTH, reads, List.of(writes));
  }

  Write message(String name) {
    return new Write.Put(outgoing(name), Value.utf8("body of " + name));
  }

  SignedRequest signed(TxnPart part) {
    int member = MemberTxnIds.memberOf(part.txn());
    return SignedRequest.sign(
            List.of(new Request.Vote(part)),
            committee(SHARD),
            new NodeId(member),
            TestFederation.signer(member))
        .getFirst();
  }

  Decision vote(TxnPart part) {
    return commit(signed(part)).orElseThrow();
  }

  void send(String name) {
    assertInstanceOf(Decision.Commit.class, vote(local(1, message(name))));
  }

  /// Decides a prepared part with the vote of shard 1.
  void decide(TxnPart part, Decision vote) {
    var receipt = new Receipt(part.txn(), part.participants(), Receipt.planOf(part), vote);
    CommitProof proof =
        elsewhere(
            TestParts.S1,
            new BlockContents(Timestamp.ZERO, List.of(receipt.encode()), Optional.empty()));
    commit(
        new Submission.Decide(
            part.txn(), List.of(new ProvenReceipt(receipt, 0, List.of(), proof))));
  }

  /// Returns the last announcement to a peer, with the current batch.
  Arrival announcement(PeerChain peer) {
    ProvenAnnouncement proven =
        ProvenAnnouncement.in(announcing.orElseThrow(), peer.first.hash()).orElseThrow();
    return new Arrival(
        first.hash(),
        Roster.of(configuration()).signers(),
        proven,
        channel().batch(leader.state()::latest),
        List.of());
  }

  Arrival fitted(Arrival whole) {
    return leader.applied().arrivals().fitted(whole);
  }

  /// Commits a peer's last announcement.
  Optional<Decision> hear(PeerChain peer) {
    return commit(fitted(peer.announcement(this)));
  }

  /// Returns the numbers and names in the inbox.
  List<String> inbox() {
    String peer = channel().peer().cluster();
    List<String> found = new ArrayList<>();
    follower
        .state()
        .scan(
            PeerKeys.incomingAfter(peer, 0),
            false,
            (key, version) ->
                version.value().isEmpty()
                    || found.add(
                        PeerKeys.incomingNumber(peer, key)
                            + " "
                            + PeerKeys.incomingName(peer, key).toUtf8()));
    return found;
  }

  boolean isPending(String name) {
    return follower.state().latest(outgoing(name)).flatMap(Version::value).isPresent();
  }
}
