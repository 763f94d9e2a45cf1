package meridian.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.MultiMap;
import org.junit.jupiter.api.Test;

class RouteTest {
  private static final Route<FederationRequest.Approve, FederationApprovals> APPROVE =
      Routes.FEDERATION_APPROVE;

  /// A server of release 0.5.0 refuses a body.
  @Test
  void anApprovalTravelsInTheQueryIfItFits() {
    var small = new FederationRequest.Approve("A".repeat(8_140));
    assertEquals("", APPROVE.body(small));
    assertEquals(APPROVE.path() + "?approval=" + small.approval(), APPROVE.uri(small));
    assertTrue(("POST " + APPROVE.uri(small) + " HTTP/1.1\r\n").length() <= 8_192);
    MultiMap query = MultiMap.caseInsensitiveMultiMap().add("approval", small.approval());
    assertEquals(small, APPROVE.parse(APPROVE.path(), query, ""));
  }

  @Test
  void anApprovalThatIsTooLongOnceEscapedTravelsAsABody() {
    var large = new FederationRequest.Approve("+".repeat(3_000));
    assertEquals(APPROVE.path(), APPROVE.uri(large));
    assertEquals(
        large,
        APPROVE.parse(APPROVE.path(), MultiMap.caseInsensitiveMultiMap(), APPROVE.body(large)));
  }
}
