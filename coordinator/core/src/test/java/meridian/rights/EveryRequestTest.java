package meridian.rights;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.model.Access;
import meridian.model.AccessChange;
import meridian.model.ChangeCursor;
import meridian.model.ChangeFeed;
import meridian.model.Complaint;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.WatchSpec;
import meridian.model.Write;
import meridian.model.WriteBlock;
import meridian.program.Procedure;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Request;
import meridian.txn.Reading;
import meridian.txn.Turns;
import org.junit.jupiter.api.Test;

/// Tests that every type of client request is subject to authorization. Each is tried as an unknown
/// user, a user without rights, and an administrator.
class EveryRequestTest {
  private static final TxnId TXN = new TxnId(new Timestamp(1), 2, 3, 0);
  private static final Key KEY = Key.utf8("a");

  private static final List<Request> ALL =
      List.of(
          new ClientMessage.Hello(1),
          new ClientMessage.Poll(
              1,
              new WatchSpec(KeyRange.point(KEY), false, true),
              ClientMessage.Poll.Stage.START,
              ChangeCursor.after(Timestamp.ZERO),
              0,
              1),
          new ClientMessage.Read(
              1, List.of(new Reading.Range(KeyRange.point(KEY), 0, false)), Reading.Mode.STRICT, 1),
          new ClientMessage.Commit(
              1, TXN, List.of(), List.of(new Write.Put(KEY, Value.EMPTY)), Timestamp.ZERO, 1),
          new ClientMessage.Execute(
              1,
              TXN,
              ProgramCall.of(Program.parse("return a = get \"a\""), Map.of()),
              Timestamp.ZERO,
              1),
          new ClientMessage.Resolve(1, new Outcome.Token(TXN, List.of(), KEY), 1),
          new ClientMessage.KeepSnapshot(1, Timestamp.ZERO),
          new ClientMessage.KeepTurns(
              1, new Turns.Renewal(TXN, 1, List.of(KEY), List.of(), true, List.of(), List.of())),
          new ClientMessage.Locate(1, List.of(KeyRange.point(KEY)), true),
          new ClientMessage.ToStage(
              1, new ShardId(1), TXN, new StageRequest.Rollback(1, TXN, 0), 0),
          new ClientMessage.FindProcedure(1, "f", 0),
          new ClientMessage.ListProcedures(1),
          new ClientMessage.AskTickets(1),
          ClientMessage.EtcdRequest.of(ClientMessage.EtcdRequest.Action.REVOKE, 1),
          new ClientMessage.ChangeAccess(1, "eve", List.of(AccessChange.atLeast(KEY, Access.READ))),
          feed(ClientMessage.FeedRequest.Action.FIND),
          new ClientMessage.ReadMetadata(1, Timestamp.ZERO, KEY),
          new ClientMessage.RestoreMetadata(1, ClientMessage.RestoreMetadata.Step.CHECK, List.of()),
          new ClientMessage.CreateProcedure(1, Procedure.parse("f() { add \"a\" 1 }")),
          new ClientMessage.RemoveProcedure(1, "f", 0));

  private static Stream<Class<?>> leavesOf(Class<?> family) {
    return family.isSealed()
        ? Stream.of(family.getPermittedSubclasses()).flatMap(EveryRequestTest::leavesOf)
        : Stream.of(family);
  }

  private static Set<String> mayBeSaidBy(User user) {
    return ALL.stream()
        .filter(request -> RightsChecker.refusal(user, request).isEmpty())
        .map(request -> request.getClass().getSimpleName())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Request feed(ClientMessage.FeedRequest.Action action) {
    return new ClientMessage.FeedRequest(
        1, action, new ChangeFeed("f", KeyRange.prefix(KEY), Timestamp.ZERO, 0));
  }

  private static String feedActionsWith(Right right, Key prefix) {
    User user = new User("ada", "hash", false, new TreeSet<>(List.of(new Grant(right, prefix))));
    return Stream.of(ClientMessage.FeedRequest.Action.values())
        .filter(action -> RightsChecker.refusal(user, feed(action)).isEmpty())
        .toList()
        .toString();
  }

  @Test
  void aFeedNeedsRightsToAllItsKeys() {
    assertEquals("[FIND]", feedActionsWith(Right.ADMIN, KEY.next()));
    assertEquals("[FIND, CONFIRM]", feedActionsWith(Right.WRITE, KEY));
    assertEquals("[FIND, CREATE, CONFIRM, DROP]", feedActionsWith(Right.ADMIN, KEY));
  }

  @Test
  void oneOfEachKindIsTried() {
    assertEquals(
        leavesOf(Request.class).collect(Collectors.toSet()),
        ALL.stream().map(Request::getClass).collect(Collectors.toSet()));
  }

  @Test
  void whoHasNoRightsMayOnlySayWhatTouchesNothing() {
    User eve = new User("eve", "hash", false, new TreeSet<>());
    assertEquals(
        new TreeSet<>(List.of("AskTickets", "FindProcedure", "Hello", "ListProcedures", "Resolve")),
        mayBeSaidBy(eve));
    assertEquals(Set.of(), mayBeSaidBy(User.UNAUTHENTICATED));
    assertEquals(ALL.size(), mayBeSaidBy(new User("root", "", true, new TreeSet<>())).size());
  }

  @Test
  void whoMayWriteEverythingStillChangesNoProcedureThatOthersCall() {
    var all = new TreeSet<>(List.of(new Grant(Right.WRITE, Key.EMPTY)));
    User ada = new User("ada", "hash", false, all);
    Set<String> allowed = mayBeSaidBy(ada);
    assertTrue(allowed.contains("Execute") && allowed.contains("Commit"), allowed::toString);
    assertEquals(
        Optional.of("user ada may call procedures, and not change them: ask an administrator"),
        RightsChecker.refusal(ada, new ClientMessage.RemoveProcedure(1, "f", 0))
            .map(Complaint::message));
    assertTrue(!allowed.contains("CreateProcedure") && !allowed.contains("RemoveProcedure"));
  }

  @Test
  void onlyAWriterOfAllTablesMayMoveGrantsWhateverChangesTheRequestLists() {
    var move =
        new ClientMessage.ChangeAccess(
            1, "grantees of table 1 to 2", List.of(AccessChange.atLeast(KEY, Access.READ)));
    var ownKey = new TreeSet<>(List.of(new Grant(Right.ADMIN, KEY)));
    assertEquals(
        Optional.of(
            "user eve may not move the grants of a table: that needs the right to write sql"),
        RightsChecker.refusal(new User("eve", "hash", false, ownKey), move)
            .map(Complaint::message));

    var allTables = new TreeSet<>(List.of(new Grant(Right.WRITE, Key.utf8("sql"))));
    assertEquals(
        Optional.empty(),
        RightsChecker.refusal(new User("ada", "hash", false, allTables), move)
            .map(Complaint::message));
  }

  @Test
  void aBlockOfPutsNeedsTheRightToEachKey() {
    User ada =
        new User(
            "ada",
            "hash",
            false,
            new TreeSet<>(
                List.of(new Grant(Right.WRITE, KEY), new Grant(Right.WRITE, Key.utf8("c")))));
    for (String keys : List.of("a", "ac", "ab", "abc")) {
      var block = new WriteBlock.Builder(keys.length(), keys.length());
      for (int i = 0; i < keys.length(); i++) {
        block.add(Key.utf8(keys).unsafeBytes(), i, 1);
        block.add(new byte[0], 0, 0);
      }
      var commit =
          new ClientMessage.Commit(
              1, TXN, List.of(), block.build().orElseThrow(), Timestamp.ZERO, 1);
      assertEquals(keys.contains("b"), RightsChecker.refusal(ada, commit).isPresent(), keys);
    }
  }
}
