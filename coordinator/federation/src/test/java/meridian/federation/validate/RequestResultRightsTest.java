package meridian.federation.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.TestFederation;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.RequestResults;
import meridian.model.Value;
import meridian.model.Write;
import meridian.program.Program;
import meridian.program.ProgramBatch;
import meridian.program.ProgramCall;
import meridian.program.RecordedCalls;
import meridian.program.Syntax;
import meridian.wire.ProgramCodec;
import org.junit.jupiter.api.Test;

class RequestResultRightsTest {
  private static final Key OWN = RequestResults.key(1, "", "id");
  private static final Key FOREIGN = RequestResults.key(2, "", "id");
  private static final Key ABANDONED = RequestResults.key(9, "", "id");
  private static final Configuration MAY_WRITE_ALL = TestFederation.configuration(4);
  private static final ProgramCall PAYMENT = TestParts.payment("org1", 5);

  private final WriteRights rights = new WriteRights(TestParts.CONFIGURATION.withRules(2));

  @Test
  void noPrefixGrantsAnotherMembersResults() {
    var all = new WriteRights(MAY_WRITE_ALL.withRules(2));
    assertEquals(Optional.empty(), rights.refusal(1, put(OWN)));
    assertEquals(Optional.empty(), rights.refusal(1, new Write.Delete(ABANDONED)));
    for (Write write : List.of(put(FOREIGN), new Write.Delete(FOREIGN), put(ABANDONED))) {
      assertTrue(all.refusal(1, write).isPresent(), write::toString);
    }
    assertTrue(
        all.refusal(1, ProgramCall.of(Program.of(Syntax.delete(FOREIGN)), Map.of())).isPresent());
  }

  @Test
  void theReleasedRulesKeepTheirVerdicts() {
    var released = new WriteRights(TestParts.CONFIGURATION);
    assertTrue(released.refusal(1, put(OWN)).isPresent());
    assertTrue(released.refusal(1, recorded(PAYMENT, OWN)).isPresent());
    assertEquals(Optional.empty(), new WriteRights(MAY_WRITE_ALL).refusal(1, put(FOREIGN)));
  }

  @Test
  void aProcedureStoresItsResultOnlyForItsCaller() {
    assertEquals(Optional.empty(), rights.refusal(1, recorded(PAYMENT, OWN)));
    assertTrue(rights.refusal(1, recorded(PAYMENT, FOREIGN)).isPresent());
    assertTrue(rights.refusal(1, recorded(PAYMENT, Key.utf8("balance"))).isPresent());
    assertTrue(rights.refusal(2, recorded(PAYMENT, FOREIGN)).isPresent(), "a false caller");
  }

  @Test
  void nobodyPaysFromAResultKey() {
    Map<String, Value> arguments = new TreeMap<>(PAYMENT.arguments());
    arguments.put("from", Value.wrap(OWN.unsafeBytes()));
    ProgramCall minting = ProgramCall.of(PAYMENT.program(), arguments);
    assertTrue(rights.refusal(1, minting).isPresent());
    assertEquals(Map.of(), run(recorded(minting, OWN), 1).written());
  }

  @Test
  void aRecordedCallRunsOnce() {
    assertEquals(
        Optional.of(Value.number(5)), run(recorded(PAYMENT, OWN), 2).written().get(Key.utf8("y")));
  }

  /// Replicas and auditors of all releases must derive the same steps.
  @Test
  void theRewritingIsFixed() {
    var program =
        Program.of(
            Syntax.each(
                "k", List.of(Syntax.text("a")), Syntax.add(Syntax.name("k"), Syntax.number(1))),
            Syntax.when(Syntax.get(Key.utf8("a")).exists(), Syntax.delete(Key.utf8("b"))),
            Syntax.returning("a", Syntax.get(Key.utf8("a"))));
    Value code = ProgramCodec.encode(recorded(ProgramCall.of(program, Map.of()), OWN));
    assertEquals(
        "6105ba9b1be820d64617804fd2b2abddde05c9c1a7e8fc554a540633d4f0f07f",
        Hash.of(code.unsafeBytes()).toString());
  }

  private static ProgramBatch run(ProgramCall call, int copies) {
    Map<Key, Optional<Value>> absent = new TreeMap<>();
    call.footprint().reads().forEach(key -> absent.put(key, Optional.empty()));
    return ProgramBatch.run(Collections.nCopies(copies, call), absent);
  }

  private static ProgramCall recorded(ProgramCall call, Key key) {
    return RecordedCalls.of(call, key, Value.number(1_000));
  }

  private static Write put(Key key) {
    return new Write.Put(key, Value.EMPTY);
  }
}
