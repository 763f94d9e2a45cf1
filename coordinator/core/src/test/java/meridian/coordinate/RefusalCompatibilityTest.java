package meridian.coordinate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.model.AbortReason;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.LostReceipts;
import meridian.model.NodeId;
import meridian.model.RefusalDetail;
import meridian.model.SqlSpace;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.rights.RightsChecker;
import meridian.rights.User;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Code;
import meridian.txn.ClientMessage.Refused;
import meridian.txn.Reading;
import meridian.wire.BadMessage;
import meridian.wire.ClientCodec;
import meridian.wire.ModelCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;
import org.junit.jupiter.api.Test;

/// The SQL driver of release 0.5.0 finds the table of a missing right in the refusal's text, so
/// that text must stay. Other refusals need only their reason.
class RefusalCompatibilityTest {
  private static final String QUOTA_TEXT =
      "acme has used its quota of 9 bytes a day in s1: wait until 00:00 UTC, or approve a higher `quota`";

  private static final User ADA = new User("ada", "", false, new TreeSet<>());
  private static final Key ROW = SqlSpace.ROOT.next();

  private final CoordinatorFixture fixture = new CoordinatorFixture();

  private ClientMessage.Read read() {
    return new ClientMessage.Read(
        1, List.of(Reading.Range.point(ROW)), Reading.Mode.STRICT, 1_000_000);
  }

  private static void assertDenied(String start, ClientMessage.Request request) {
    Refused refused =
        Refused.of(1, RightsChecker.refusal(ADA, request).orElseThrow(), 0, Timestamp.ZERO);
    assertEquals(Code.INVALID_ARGUMENT, refused.code());
    assertEquals(ErrorReason.PERMISSION_DENIED, refused.reason());
    assertTrue(refused.message().matches("user ada may not " + start + ".*"), refused.message());
  }

  @Test
  void sqlMatchesAMissingRight() {
    String key = "0x" + HexFormat.of().formatHex(ROW.toByteArray());
    assertDenied("read " + key, read());
    assertDenied("write " + key, fixture.request(fixture.txn(), new Write.Delete(ROW)));
    assertDenied("\\w+ ", new ClientMessage.ChangeAccess(1, "eve", List.of()));
    assertDenied("\\w+ ", new ClientMessage.ChangeAccess(1, SqlSpace.GRANT_MOVE, List.of()));
  }

  @Test
  void aSnapshotThatIsTooOldHasItsReason() {
    fixture.from(new NodeId(1L << 40), read());
    var asked = fixture.takeOne(ParticipantMessage.ReadRequest.class);
    var tooOld = new CoordinatorMessage.ReadTooOld(asked.shard(), asked.id(), fixture.clock());
    fixture.from(new NodeId(1), tooOld);
    fixture.from(new NodeId(2), tooOld);
    Refused refused = fixture.takeOne(Refused.class);
    assertEquals(ErrorReason.SNAPSHOT_TOO_OLD, refused.reason());
  }

  @Test
  void aReadOfTooManyKeysHasItsReason() {
    var ranges = Collections.nCopies(Limits.TXN_KEYS_MAX + 1, Reading.Range.point(ROW));
    fixture.from(new NodeId(1L << 40), new ClientMessage.Read(1, ranges, Reading.Mode.STRICT, 1));
    Refused refused = fixture.takeOne(Refused.class);
    assertEquals(ErrorReason.LIMIT_EXCEEDED, refused.reason());
  }

  @Test
  void theCodeDecidesIfTheReasonIsUnknown() throws BadMessage {
    for (long number : new long[] {0, 99, -1}) {
      assertEquals(
          ErrorReason.INVALID_ARGUMENT, withoutDetail("user ada may not read a", number).reason());
    }
  }

  /// A server of release 0.5.0 sends the same texts without their details.
  @Test
  void aDetailArrivesFromBothReleases() throws BadMessage {
    var member = new RefusalDetail.MissingMemberRight("acme", ROW);
    Complaint read = RightsChecker.refusal(ADA, read()).orElseThrow();
    assertEquals(new RefusalDetail.MissingRight("ada", false, ROW), read.detail());
    for (Complaint complaint :
        List.of(
            read,
            RightsChecker.refusal(ADA, fixture.request(fixture.txn(), new Write.Delete(ROW)))
                .orElseThrow(),
            new Complaint(
                ErrorReason.PERMISSION_DENIED,
                "key " + ROW + ": acme may not write this key",
                member),
            new Complaint(
                ErrorReason.RESOURCE_EXHAUSTED, QUOTA_TEXT, RefusalDetail.Plain.QUOTA_SPENT),
            RightsChecker.NO_USERS,
            LostReceipts.REFUSAL)) {
      assertEquals(complaint.detail(), withoutDetail(complaint.message(), 0).detail());
      assertEquals(
          complaint.detail(),
          received(new Complaint(complaint.reason(), "other words", complaint.detail())));
      assertEquals(RefusalDetail.Plain.NONE, received(Complaint.invalid(complaint.message())));
    }
  }

  @Test
  void anAbortForASpentQuotaArrivesFromBothReleases() throws BadMessage {
    assertEquals(
        AbortReason.quotaSpent("other words"), received(AbortReason.quotaSpent("other words")));
    assertEquals(
        AbortReason.quotaSpent(QUOTA_TEXT),
        received(AbortReason.of(AbortReason.Kind.OVERLOADED, QUOTA_TEXT)));
    var busy = AbortReason.of(AbortReason.Kind.OVERLOADED, "the disks are full");
    assertEquals(busy, received(busy));
  }

  private static AbortReason received(AbortReason reason) throws BadMessage {
    var out = new WireWriter();
    ModelCodec.reason(out, reason);
    return WireReader.readAll(out.toByteArray(), ModelCodec::reason);
  }

  private static RefusalDetail received(Complaint complaint) throws BadMessage {
    byte[] sent = ClientCodec.encode(Refused.of(1, complaint, 0, Timestamp.ZERO));
    return ((Refused) ClientCodec.decode(sent)).detail();
  }

  private static Refused withoutDetail(String message, long reason) throws BadMessage {
    var out = new WireWriter();
    out.message(
        8,
        message,
        (fields, text) -> {
          fields.choice(2, Code.INVALID_ARGUMENT);
          fields.text(3, text);
          fields.number(6, reason);
        });
    return (Refused) ClientCodec.decode(out.toByteArray());
  }
}
