package meridian.federation.validate;

import static meridian.federation.validate.TestParts.CONFIGURATION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.federation.entry.Request;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.ConfigurationProposals;
import meridian.federation.membership.Peers;
import meridian.federation.membership.Quotas;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import org.junit.jupiter.api.Test;

class AgreedSizeLimitTest {
  private static final Configuration LIMITED =
      new Configuration(
          "test",
          1,
          2,
          CONFIGURATION.members(),
          List.of(),
          List.of(),
          CONFIGURATION.splits(),
          false,
          Configuration.PART_BYTES_MIN,
          Quotas.NONE,
          Peers.NONE);

  @Test
  void aPartAboveTheAgreedSizeIsRefused() {
    assertEquals(Optional.empty(), refusal(CONFIGURATION, 600_000));
    assertEquals(Optional.empty(), refusal(LIMITED, 500_000));
    assertTrue(refusal(LIMITED, 600_000).orElseThrow().detail().contains("1048576 bytes"));
  }

  @Test
  void theLimitNeedsTheLaterRulesInForce() {
    assertTrue(ConfigurationProposals.refusal(CONFIGURATION, LIMITED).isPresent());
    assertEquals(
        Optional.empty(), ConfigurationProposals.refusal(CONFIGURATION.withRules(2), LIMITED));
  }

  @Test
  void theLimitSurvivesEncodingAndLaterChanges() {
    assertEquals(LIMITED, Decoder.decode(Encoder.encode(LIMITED::write), Configuration::read));
    assertEquals(LIMITED, ConfigurationProposals.enact(CONFIGURATION.withRules(2), LIMITED));
    assertEquals(LIMITED.partBytesMax(), LIMITED.successor(LIMITED.members()).partBytesMax());
  }

  private static Optional<AbortReason> refusal(Configuration configuration, int valueBytes) {
    Value value = Value.wrap(new byte[valueBytes]);
    TxnPart part =
        TestParts.local(
            new TestChain(TestParts.S1).id(1),
            List.of(),
            new Write.Put(Key.utf8("a1"), value),
            new Write.Put(Key.utf8("a2"), value));
    return new RequestChecks(configuration, TestParts.S1).refusal(1, new Request.Vote(part));
  }
}
