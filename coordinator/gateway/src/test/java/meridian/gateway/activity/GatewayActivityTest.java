package meridian.gateway.activity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import meridian.admin.SqlRequest;
import meridian.sql.engine.Steps;
import meridian.sql.protocol.Observer.Phase;
import org.junit.jupiter.api.Test;

class GatewayActivityTest {
  @Test
  void noFormOfConstantOrCommentSurvives() {
    for (String value :
        List.of(
            "'sec''ret'",
            "E'sec\\'ret'",
            "e'a'\n'sec\\'ret'",
            "$$sec'ret$$",
            "$a$ $$secret $a$",
            "4711.5e3",
            "-4711",
            "$12",
            "TRUE",
            "/* /* a */ secret */ 1",
            "-- secret\n1",
            "'back\\'")) {
      assertEquals(
          "select ? from \"T'1\"",
          Fingerprint.of("SELECT  " + value + " FROM \"T'1\";").text().replace("? ?", "?"),
          value);
    }
    for (String unterminated :
        List.of("'secret", "E'secret\\", "$$secret", "1 /* secret", "x'ff' secret")) {
      assertEquals("select ?", Fingerprint.of("select " + unterminated).text());
    }
  }

  @Test
  void theLengthOfAListDoesNotMatterButTheMiddleOfALongStatementDoes() {
    assertEquals(
        Fingerprint.of("insert into t values (1,'a')"),
        Fingerprint.of("insert into t values ($1, $2), (3, 4), (5, 6)"));
    assertEquals(
        Fingerprint.of("a=1 or a in (1,2)").id(), Fingerprint.of("a = 2 or a in (1, 2, 3)").id());
    String pad = " column,".repeat(500);
    assertNotEquals(Fingerprint.of(pad + "a" + pad).id(), Fingerprint.of(pad + "b" + pad).id());
    assertTrue(Fingerprint.of(pad).text().length() < 1_100);
  }

  @Test
  void theRoundTripsOfPreparingCountForTheExecution() {
    var activity = new GatewayActivity(Long.MAX_VALUE);
    var total = new AtomicLong(7);
    try (var session =
        activity.open(new SessionActivity.Owner(1, "ada", "shop", ""), new NoControl())) {
      session.countRoundTrips(total::get);
      for (Phase phase : List.of(Phase.PREPARE, Phase.EXECUTE, Phase.EXECUTE)) {
        session.begin(phase, "table t");
        session.accept("table t");
        total.addAndGet(phase == Phase.PREPARE ? 1 : 2);
        session.end(Optional.empty());
      }
    }
    var question = new SqlRequest.Question(Optional.empty(), true, Optional.empty());
    assertEquals(5, activity.answer(question).statements().getFirst().wideAreaRoundTrips());
  }

  @Test
  void aSessionShowsProgressOnlyWhileItsStatementRuns() {
    var activity = new GatewayActivity(Long.MAX_VALUE);
    var owner = new SessionActivity.Owner(1, "ada", "shop", "");
    try (var session = activity.open(owner, new NoControl())) {
      session.begin(Phase.EXECUTE, "delete from t");
      session.advance(new Steps.Progress("writing keys", 40_000));
      assertEquals(Optional.of("writing keys: 40000"), session.snapshot().progress());
      session.begin(Phase.EXECUTE, "table t");
      assertEquals(Optional.empty(), session.snapshot().progress());
    }
  }

  @Test
  void aFloodOfCheapStatementsDoesNotEvictACostlyOne() {
    var activity = new GatewayActivity(Long.MAX_VALUE);
    var owner = new SessionActivity.Owner(1, "ada", "shop", "127.0.0.1");
    for (int i = 0; i < 3 * GatewayActivity.ROWS_MAX; i++) {
      activity.record(
          owner, Fingerprint.of("table t" + i), true, i == 0 ? 1_000 : 1, 0, 0, Optional.empty());
    }
    var kept =
        activity
            .answer(new SqlRequest.Question(Optional.empty(), true, Optional.empty()))
            .statements();
    assertTrue(kept.size() <= GatewayActivity.ROWS_MAX);
    assertTrue(kept.stream().anyMatch(one -> one.query().equals("table t0")));
  }

  private static final class NoControl implements SessionActivity.Control {
    @Override
    public void cancel() {}

    @Override
    public void terminate() {}
  }
}
