package meridian.rights;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import meridian.model.ChangeFeed;
import meridian.model.Complaint;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lane;
import meridian.model.LaneBlocks;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;
import meridian.model.Lifetime;
import meridian.model.Observed;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.UserSpace;
import meridian.model.Value;
import meridian.model.Write;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.EtcdRequest;
import meridian.txn.Reading;
import meridian.txn.Turns;
import org.junit.jupiter.api.Test;

/// Tests which requests each user may make. The compiler ensures that every request type is
/// covered.
class RightsCheckerTest {
  private static final TxnId TXN = new TxnId(new Timestamp(1), 2, 3, 0);

  /// A user who may read the prefix `price/`, and read and write the prefix `cart/`.
  private static final User ADA =
      new User(
          "ada",
          "hash",
          false,
          new TreeSet<>(
              List.of(
                  new Grant(Right.READ, Key.utf8("price/")),
                  new Grant(Right.WRITE, Key.utf8("cart/")))));

  private static Optional<String> reading(User user, KeyRange... ranges) {
    List<Reading.Range> asked =
        List.of(ranges).stream().map(range -> new Reading.Range(range, 0, false)).toList();
    return RightsChecker.refusal(user, new ClientMessage.Read(1, asked, Reading.Mode.STRICT, 1))
        .map(Complaint::message);
  }

  private static Optional<String> committing(User user, List<String> read, List<Write> writes) {
    List<ClientMessage.ShardRead> reads =
        read.stream()
            .map(key -> new Observed(KeyRange.point(Key.utf8(key)), 1))
            .map(observed -> new ClientMessage.ShardRead(new ShardId(1), 1, observed))
            .toList();
    return RightsChecker.refusal(
            user, new ClientMessage.Commit(1, TXN, reads, writes, Timestamp.ZERO, 1))
        .map(Complaint::message);
  }

  @Test
  void theUsersOfEtcdsKeysShareOnlyTheBookkeepingThatTheyNeed() {
    Key own = EtcdSpace.stored(new byte[] {'a'});
    Key other = EtcdSpace.stored(new byte[] {'b'});
    Key ownRow = EtcdLeaseRows.attached(1, own);
    List<Key> keys =
        List.of(
            EtcdSpace.MARK,
            EtcdSpace.COMPACTION,
            EtcdSpace.CLOSED,
            EtcdLeaseRows.state(1),
            ownRow,
            EtcdLeaseRows.attached(1, other),
            EtcdLeaseRows.ATTACHED,
            other);
    User reader = new User("r", "hash", false, new TreeSet<>(List.of(new Grant(Right.READ, own))));
    User writer = new User("w", "hash", false, new TreeSet<>(List.of(new Grant(Right.WRITE, own))));
    assertEquals(List.of(), readable(ADA, keys));
    assertEquals(List.of(), writable(ADA, keys));
    assertEquals(keys.subList(0, 3), readable(reader, keys));
    assertEquals(List.of(EtcdSpace.MARK), writable(reader, keys));
    assertEquals(keys.subList(0, 5), readable(writer, keys));
    assertEquals(List.of(EtcdSpace.MARK, EtcdSpace.COMPACTION, ownRow), writable(writer, keys));
    assertTrue(reading(writer, KeyRange.prefix(EtcdSpace.ROOT)).isPresent());
  }

  private static boolean commits(User user, boolean hasLane, Write write) {
    return RightsChecker.refusal(user, commit(hasLane, write)).isEmpty();
  }

  private static ClientMessage.Commit commit(boolean hasLane, Write write) {
    return new ClientMessage.Commit(
        1,
        TXN,
        List.of(),
        List.of(write),
        EtcdSpace.timestamp(100),
        1,
        Isolation.SERIALIZABLE,
        Timestamp.ZERO,
        Optional.empty(),
        Optional.of(Lane.of(0, EtcdSpace.timestamp(10_000))).filter(_ -> hasLane));
  }

  @Test
  void aUserOfEtcdsKeysWritesThemOnlyAsAGatewayWould() {
    Key key = EtcdSpace.stored(new byte[] {'a'});
    Key lane = LaneBlocks.row(0);
    var user = new User("w", "hash", false, new TreeSet<>(List.of(new Grant(Right.WRITE, key))));
    var importer =
        new User(
            "i", "hash", false, new TreeSet<>(List.of(new Grant(Right.WRITE, EtcdSpace.ROOT))));
    EtcdValue value = EtcdValue.created(0, ByteBuffer.allocate(1));
    Key attached = EtcdLeaseRows.attached(1, key);
    List<KeyRange> granted =
        RightsChecker.granted(user, List.of(new Write.Delete(key), new Write.Delete(attached)));
    for (Write write :
        List.of(
            new Write.Put(key, value.encode()),
            new Write.Delete(key),
            new Write.Put(attached, Value.EMPTY),
            new Write.Staged(TXN, 1, 0, KeyRange.point(key), List.of(), granted))) {
      assertEquals(
          List.of(true, false, true),
          List.of(
              commits(user, true, write),
              commits(user, false, write),
              commits(importer, false, write)),
          write::toString);
    }
    for (Write write :
        List.of(
            new Write.Put(EtcdSpace.MARK, Value.EMPTY),
            new Write.Put(EtcdSpace.COMPACTION, Value.number(100)),
            new Write.Put(
                lane, Value.number(EtcdSpace.timestamp(100).plusMillis(20_000).packed())))) {
      assertTrue(commits(user, false, write), write::toString);
    }
    for (Write write :
        List.of(
            new Write.Put(key, Value.utf8("no header")),
            new Write.Put(key, value.committedAt(EtcdSpace.timestamp(7)).encode()),
            new Write.Add(key, 1),
            new Write.DeleteRange(KeyRange.prefix(key)),
            new Write.Delete(EtcdSpace.MARK),
            new Write.Put(EtcdSpace.MARK, Value.number(1)),
            new Write.Delete(EtcdSpace.EPOCH),
            new Write.Put(EtcdSpace.COMPACTION, Value.number(101)),
            new Write.Put(lane, Value.number(0)),
            new Write.Put(lane, Value.number(Long.MAX_VALUE)),
            new Write.Put(EtcdSpace.MEMBERS.next(), Value.EMPTY),
            new Write.Put(EtcdLeaseRows.CLOCK, Value.EMPTY),
            new Write.Put(EtcdLeaseRows.deadline(1), Value.EMPTY),
            new Write.Delete(EtcdLeaseRows.state(1)))) {
      assertEquals(
          List.of(false, true),
          List.of(commits(user, true, write), commits(importer, true, write)),
          write::toString);
    }
  }

  @Test
  void onlyAGatewayWritesForAUserOfEtcdsKeys() {
    Key key = EtcdSpace.stored(new byte[] {'a'});
    var user = new User("w", "hash", false, new TreeSet<>(List.of(new Grant(Right.WRITE, key))));
    var importer =
        new User(
            "i", "hash", false, new TreeSet<>(List.of(new Grant(Right.WRITE, EtcdSpace.ROOT))));
    var claim = Value.number(EtcdSpace.timestamp(100).plusMillis(20_000).packed());
    for (ClientMessage.Request request :
        List.of(
            commit(true, new Write.Delete(key)),
            commit(true, new Write.Put(EtcdLeaseRows.attached(1, key), Value.EMPTY)),
            commit(false, new Write.Put(EtcdSpace.MARK, Value.EMPTY)),
            commit(false, new Write.Put(LaneBlocks.row(0), claim)),
            new ClientMessage.KeepTurns(
                1, new Turns.Renewal(TXN, 1, List.of(key), List.of(), true, List.of(), List.of())),
            EtcdRequest.of(EtcdRequest.Action.GRANT, 1))) {
      assertEquals(
          List.of(true, false, true),
          List.of(
              RightsChecker.refusal(user, request, true).isEmpty(),
              RightsChecker.refusal(user, request, false).isEmpty(),
              RightsChecker.refusal(importer, request, false).isEmpty()),
          request::toString);
    }
    assertEquals(Optional.empty(), RightsChecker.refusal(ADA, commit(false, put("cart/1")), false));
  }

  @Test
  void aGatewayOfItsOwnOnlyListsItselfAndPassesOnTickets() {
    List<Key> keys =
        List.of(EtcdSpace.MEMBERS.next(), EtcdSpace.MARK, EtcdSpace.KEYS, Key.utf8("a"));
    assertEquals(keys.subList(0, 1), readable(User.GATEWAY, keys));
    assertEquals(List.of(), writable(User.GATEWAY, keys));
    for (EtcdRequest.Action action : EtcdRequest.Action.values()) {
      EtcdRequest plain = EtcdRequest.of(action, 1);
      boolean announces = action == EtcdRequest.Action.ANNOUNCE;
      assertEquals(announces, RightsChecker.refusal(User.GATEWAY, plain).isEmpty());
      assertEquals(
          announces || action == EtcdRequest.Action.RENEW,
          RightsChecker.refusal(User.GATEWAY, plain.withData(new byte[1])).isEmpty());
    }
  }

  private static List<Key> readable(User user, List<Key> keys) {
    return keys.stream().filter(key -> reading(user, KeyRange.point(key)).isEmpty()).toList();
  }

  private static List<Key> writable(User user, List<Key> keys) {
    return keys.stream()
        .filter(
            key ->
                RightsChecker.refusal(
                        user, new ClientMessage.Locate(1, List.of(KeyRange.point(key)), true))
                    .isEmpty())
        .toList();
  }

  private static Write put(String key) {
    return new Write.Put(Key.utf8(key), Value.EMPTY);
  }

  @Test
  void aRangeDeletionNeedsTheRightToWriteAllOfIt() {
    Key cart = Key.utf8("cart/");
    assertEquals(
        Optional.empty(),
        committing(ADA, List.of(), List.of(new Write.DeleteRange(KeyRange.prefix(cart)))));
    assertTrue(
        committing(ADA, List.of(), List.of(new Write.DeleteRange(KeyRange.from(cart))))
            .isPresent());
  }

  @Test
  void mayReadWhatBeginsWithAPrefixAndNothingBesides() {
    assertEquals(Optional.empty(), reading(ADA, KeyRange.prefix(Key.utf8("price/"))));
    assertEquals(Optional.empty(), reading(ADA, KeyRange.point(Key.utf8("cart/7"))));
    assertEquals(
        Optional.of("user ada may not read pricf: an administrator can allow it"),
        reading(ADA, KeyRange.point(Key.utf8("price/1")), KeyRange.point(Key.utf8("pricf"))));
    assertTrue(reading(ADA, KeyRange.ALL).isPresent());
    assertTrue(reading(ADA, KeyRange.from(Key.utf8("price/"))).isPresent());
  }

  @Test
  void aCommitIsJudgedByAllThatItReadAndWrites() {
    assertEquals(Optional.empty(), committing(ADA, List.of("price/1"), List.of(put("cart/1"))));
    assertTrue(committing(ADA, List.of("price/1"), List.of(put("price/1"))).isPresent());
    assertTrue(committing(ADA, List.of("stock/1"), List.of(put("cart/1"))).isPresent());
    assertTrue(
        committing(ADA, List.of(), List.of(put("cart/1"), new Write.Delete(Key.utf8("a"))))
            .isPresent());
    assertTrue(
        committing(ADA, List.of(), List.of(new Write.Add(Key.utf8("price/1"), 1))).isPresent());
  }

  @Test
  void aProgramIsJudgedByTheKeysThatItNames() {
    assertEquals(Optional.empty(), executing("cart/1"));
    assertTrue(executing("price/1").isPresent());
  }

  private static Optional<String> executing(String key) {
    ProgramCall call = ProgramCall.of(Program.parse("add \"" + key + "\" 1"), Map.of());
    return RightsChecker.refusal(ADA, new ClientMessage.Execute(1, TXN, call, Timestamp.ZERO, 1))
        .map(Complaint::message);
  }

  @Test
  void anAdministratorMayDoEverythingAndNobodyNothing() {
    User root = new User("root", "hash", true, new TreeSet<>());
    assertEquals(Optional.empty(), reading(root, KeyRange.ALL));
    assertEquals(Optional.empty(), committing(root, List.of("a"), List.of(put("b"))));
    assertEquals(Optional.empty(), reading(User.UNRESTRICTED, KeyRange.ALL));
    for (ClientMessage.Request request :
        List.of(
            new ClientMessage.Hello(1),
            new ClientMessage.KeepSnapshot(1, Timestamp.ZERO),
            new ClientMessage.Resolve(1, new Outcome.Token(TXN, List.of(), Key.utf8("a")), 1))) {
      assertEquals(Optional.empty(), RightsChecker.refusal(ADA, request).map(Complaint::message));
      assertTrue(RightsChecker.refusal(User.UNAUTHENTICATED, request).isPresent());
    }
  }

  @Test
  void aCeilingOfAnyKeysNeedsTheRightToReadSome() {
    var all = List.of(new Reading.Range(KeyRange.ALL, 1, false));
    var ceiling = new ClientMessage.Read(1, all, Reading.Mode.STRICT, 1, new Timestamp(1));
    assertTrue(RightsChecker.refusal(ADA, ceiling).isEmpty());
    assertTrue(RightsChecker.refusal(user("bob", false), ceiling).isPresent());
    assertTrue(
        RightsChecker.refusal(ADA, ceiling.in(Reading.Mode.LEADER, ceiling.at())).isPresent());
  }

  // ---- the set of users

  private static User user(String name, boolean isAdmin) {
    return new User(name, "hash", isAdmin, new TreeSet<>());
  }

  @Test
  void thereIsAlwaysAnAdministrator() throws Exception {
    assertThrows(Users.BadChange.class, () -> Users.NONE.with(user("ada", false)));
    Users users = Users.NONE.with(user("root", true)).with(user("ada", false));
    assertThrows(Users.BadChange.class, () -> users.without("root"));
    Users two = users.with(user("boss", true));
    assertEquals(Optional.empty(), two.without("root").find("root"));
  }

  @Test
  void whatCannotBeChangedIsRefusedWithTheReason() throws Exception {
    Users users = Users.NONE.with(user("root", true)).with(user("ada", false));
    assertEquals(
        "there is no user eve",
        assertThrows(Users.BadChange.class, () -> users.without("eve")).getMessage());
    assertEquals(
        "there is a user ada already",
        assertThrows(Users.BadChange.class, () -> users.with(user("ada", true))).getMessage());
    for (String name : List.of("", "a b", "a/b", "-a", "a:b", "é", "a".repeat(64))) {
      assertThrows(Users.BadChange.class, () -> users.with(user(name, false)), name);
    }
  }

  @Test
  void rightsAreGivenAndTakenBackByPrefix() throws Exception {
    Grant read = new Grant(Right.READ, Key.utf8("a/"));
    Grant write = new Grant(Right.WRITE, Key.utf8("b/"));
    Users users = Users.NONE.with(user("root", true)).with(user("ada", false));
    Users allowed = users.allow("ada", List.of(read, write));
    assertEquals(
        List.of(read, write), List.copyOf(allowed.find("ada").orElseThrow().grants().all()));
    Users forbidden = allowed.forbid("ada", List.of(Key.utf8("b/")));
    assertEquals(List.of(read), List.copyOf(forbidden.find("ada").orElseThrow().grants().all()));
    assertThrows(Users.BadChange.class, () -> allowed.forbid("root", List.of(Key.EMPTY)));
  }

  @Test
  void refusalsOfFeedsAndLeasesSayWhatIsMissing() {
    var feed = new ChangeFeed("carts", KeyRange.prefix(Key.utf8("cart/")), Timestamp.ZERO, 1);
    assertEquals(
        Optional.of("user ada may not administer [cart/, cart0): an administrator can allow it"),
        RightsChecker.refusal(
                ADA,
                new ClientMessage.FeedRequest(1, ClientMessage.FeedRequest.Action.CREATE, feed))
            .map(Complaint::message));
    String refusal = reading(ADA, LeaseSpace.attachments(new LeaseId("bob", 7))).orElseThrow();
    assertTrue(refusal.contains("stores leases"), refusal);
  }

  @Test
  void usersReachOnlyTheirOwnLeases() {
    for (String owner : List.of("ada", "adam", "")) {
      LeaseId lease = new LeaseId(owner, 7);
      boolean isOwn = owner.equals("ada");
      assertEquals(isOwn, reading(ADA, LeaseSpace.attachments(lease)).isEmpty());
      for (Write write :
          List.of(
              new Write.Delete(LeaseSpace.keepAlive(lease)),
              new Write.Put(Key.utf8("cart/1"), Value.EMPTY, new Lifetime.Leased(lease)))) {
        assertEquals(isOwn, committing(ADA, List.of(), List.of(write)).isEmpty(), write::toString);
      }
    }
    Key own = LeaseSpace.state(new LeaseId("ada", 7));
    assertTrue(
        committing(ADA, List.of(), List.of(new Write.Put(own, Value.wrap(new byte[5_000]))))
            .isPresent());
    assertTrue(
        committing(user("ada", false), List.of(), List.of(new Write.Delete(own))).isPresent());
  }

  @Test
  void aClaimNeedsTheRightToWrite() {
    for (String key : List.of("cart/1", "price/1")) {
      var claim = new Turns.Claim(TXN, 1, List.of(Key.utf8(key)), Turns.Terms.FIRM, false);
      var read =
          new ClientMessage.Read(
              1, List.of(), Reading.Mode.LEADER, 1, Timestamp.ZERO, false, Optional.of(claim));
      assertEquals(key.startsWith("price"), RightsChecker.refusal(ADA, read).isPresent());
    }
  }

  @Test
  void aStageNeedsTheRightsOfACommit() {
    List<Observed> prices = List.of(new Observed(KeyRange.prefix(Key.utf8("price/")), 1));
    assertEquals(Optional.empty(), staging(prices, put("cart/1")));
    assertTrue(staging(prices, put("price/1")).isPresent());
    assertTrue(staging(List.of(new Observed(KeyRange.ALL, 1)), put("cart/1")).isPresent());
    List<KeyRange> keys = List.of(KeyRange.point(Key.utf8("price/1")));
    assertTrue(RightsChecker.refusal(ADA, new ClientMessage.Locate(1, keys, true)).isPresent());
    assertTrue(RightsChecker.refusal(ADA, new ClientMessage.Locate(1, keys, false)).isEmpty());
  }

  @Test
  void aReceiptNeedsTheRightsThatItsBlocksHaveUsed() {
    var grants = new ArrayList<>(ADA.grants().all());
    grants.add(new Grant(Right.WRITE, Key.utf8("order/")));
    User before = ADA.withGrants(Grants.of(grants));
    var lease = new Write.Put(UserSpace.LEASES.key("ada", 1L), Value.EMPTY);
    List<KeyRange> granted =
        RightsChecker.granted(before, List.of(put("cart/1"), put("cart/2"), put("order/1"), lease));
    KeyRange orders = KeyRange.prefix(Key.utf8("order/"));
    assertEquals(
        List.of(
            KeyRange.prefix(Key.utf8("cart/")),
            orders,
            KeyRange.prefix(UserSpace.LEASES.key("ada"))),
        granted);
    for (Write receipt :
        List.of(
            new Write.Staged(TXN, 1, 1, KeyRange.ALL, List.of(), granted),
            new Write.Staged(TXN, 1, 1, KeyRange.ALL, List.of(orders), List.of()))) {
      assertEquals(Optional.empty(), committing(before, List.of(), List.of(receipt)));
      assertTrue(committing(ADA, List.of(), List.of(receipt)).isPresent());
    }
    // The right may be revoked between the check of a block and this call.
    assertEquals(List.of(KeyRange.ALL), RightsChecker.granted(ADA, List.of(put("order/1"))));
  }

  private static Optional<Complaint> staging(List<Observed> reads, Write write) {
    var block =
        new StageRequest.Append(
            1, TXN, Isolation.SERIALIZABLE, Timestamp.ZERO, reads, List.of(write));
    return RightsChecker.refusal(ADA, new ClientMessage.ToStage(1, new ShardId(1), TXN, block, 1));
  }
}
