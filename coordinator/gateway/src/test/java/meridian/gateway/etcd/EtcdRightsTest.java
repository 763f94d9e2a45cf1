package meridian.gateway.etcd;

import static meridian.gateway.etcd.EtcdServerTest.fails;
import static meridian.gateway.etcd.TestClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.meridian.etcd.AuthStatusRequest;
import dev.meridian.etcd.AuthStatusResponse;
import dev.meridian.etcd.AuthenticateRequest;
import dev.meridian.etcd.AuthenticateResponse;
import dev.meridian.etcd.DeleteRangeRequest;
import dev.meridian.etcd.DeleteRangeResponse;
import dev.meridian.etcd.LeaseGrantRequest;
import dev.meridian.etcd.LeaseGrantResponse;
import dev.meridian.etcd.MemberListRequest;
import dev.meridian.etcd.MemberListResponse;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RequestOp;
import dev.meridian.etcd.StatusRequest;
import dev.meridian.etcd.StatusResponse;
import dev.meridian.etcd.TxnRequest;
import java.nio.file.Path;
import java.util.List;
import meridian.gateway.etcd.call.EtcdError;
import meridian.model.EtcdSpace;
import meridian.rights.Grant;
import meridian.rights.Right;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests etcd's API in a cluster with users. ada may write `ada/`, and read `pub/`.
@Tag("slow")
class EtcdRightsTest {
  private static final String SECRET = "correct:horse";

  @TempDir private static Path folder;
  private static TestEtcd etcd;
  private static TestClient root;
  private static TestClient ada;

  @BeforeAll
  static void start() throws Exception {
    etcd = new TestEtcd(folder, 2);
    assertFalse(hasUsers());
    fails(EtcdError.AUTH_NOT_ENABLED, () -> token("root", SECRET));
    etcd.server().node().addUser("root", SECRET, true, List.of());
    etcd.server()
        .node()
        .addUser(
            "ada", SECRET, false, List.of(grant(Right.WRITE, "ada/"), grant(Right.READ, "pub/")));
    root = etcd.connect(1).with("token", token("root", SECRET));
    ada = etcd.connect(1).with("token", token("ada", SECRET));
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  private static Grant grant(Right right, String prefix) {
    return new Grant(right, EtcdSpace.stored(bytes(prefix).toByteArray()));
  }

  private static boolean hasUsers() {
    return etcd.connect(0)
        .call(
            "Auth/AuthStatus",
            AuthStatusRequest.getDefaultInstance(),
            AuthStatusResponse.getDefaultInstance())
        .getEnabled();
  }

  /// Logs in at the other gateway than the one that gets the token, and with an outdated token.
  private static String token(String name, String password) {
    var request = AuthenticateRequest.newBuilder().setName(name).setPassword(password).build();
    return etcd.connect(0)
        .with("token", "old.1")
        .call("Auth/Authenticate", request, AuthenticateResponse.getDefaultInstance())
        .getToken();
  }

  @Test
  void aCallerNeedsAValidToken() {
    assertTrue(hasUsers());
    fails(EtcdError.AUTH_FAILED, () -> token("ada", "wrong"));
    fails(EtcdError.USER_EMPTY, () -> etcd.connect(0).get("ada/1"));
    fails(EtcdError.USER_EMPTY, () -> etcd.connect(1).put("ada/1", "x"));
    fails(EtcdError.INVALID_AUTH_TOKEN, () -> etcd.connect(0).with("token", "old.1").get("ada/1"));
    fails(
        EtcdError.INVALID_AUTH_TOKEN, () -> etcd.connect(0).with("token", "YWRhOng=").get("ada/1"));
  }

  @Test
  void aClientFindsTheVersionAndTheMembersBeforeItLogsIn() {
    TestClient anonymous = etcd.connect(0);
    var status =
        anonymous.call(
            "Maintenance/Status",
            StatusRequest.getDefaultInstance(),
            StatusResponse.getDefaultInstance());
    assertEquals(
        List.of("3.5.16", 0L), List.of(status.getVersion(), status.getHeader().getRevision()));
    var members =
        anonymous.call(
            "Cluster/MemberList",
            MemberListRequest.getDefaultInstance(),
            MemberListResponse.getDefaultInstance());
    assertTrue(
        members.getMembersList().stream()
            .anyMatch(member -> member.getClientURLs(0).equals(etcd.url(0))));
  }

  @Test
  void rightsCoverPrefixes() {
    root.put("pub/1", "x");
    ada.put("ada/1", "y");
    assertEquals(
        1,
        ada.range(RangeRequest.newBuilder().setKey(bytes("pub/")).setRangeEnd(bytes("pub0")))
            .getCount());
    fails(EtcdError.PERMISSION_DENIED, () -> ada.put("pub/1", "z"));
    fails(EtcdError.PERMISSION_DENIED, () -> ada.get("secret"));
    fails(
        EtcdError.PERMISSION_DENIED,
        () ->
            ada.range(
                RangeRequest.newBuilder()
                    .setKey(bytes("pub/"))
                    .setRangeEnd(bytes("\0"))
                    .setCountOnly(true)));
    var absent = DeleteRangeRequest.newBuilder().setKey(bytes("pub/absent")).build();
    fails(
        EtcdError.PERMISSION_DENIED,
        () -> ada.call("KV/DeleteRange", absent, DeleteRangeResponse.getDefaultInstance()));
    assertEquals(bytes("x"), root.get("pub/1").getKvs(0).getValue());
  }

  @Test
  void theBranchThatIsNotTakenNeedsRightsToo() {
    var secret = RangeRequest.newBuilder().setKey(bytes("secret"));
    for (RequestOp.Builder forbidden :
        List.of(
            RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(bytes("pub/2"))),
            RequestOp.newBuilder().setRequestRange(secret),
            RequestOp.newBuilder().setRequestRange(secret.clone().setRevision(1)),
            RequestOp.newBuilder().setRequestRange(secret.clone().setRangeEnd(bytes("t"))))) {
      var txn = TxnRequest.newBuilder().addFailure(forbidden);
      txn.addSuccessBuilder().getRequestPutBuilder().setKey(bytes("ada/branch"));
      fails(EtcdError.PERMISSION_DENIED, () -> ada.txn(txn));
      assertEquals(0, ada.get("ada/branch").getCount());
    }
    var allowed = TxnRequest.newBuilder();
    allowed.addFailureBuilder().getRequestPutBuilder().setKey(bytes("ada/other"));
    assertTrue(ada.txn(allowed).getSucceeded());
  }

  @Test
  void aUserAttachesKeysOnlyToALeaseWhoseKeysItMayWrite() {
    for (long id : List.of(1L, 2L)) {
      var grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(1_000).build();
      root.call("Lease/LeaseGrant", grant, LeaseGrantResponse.getDefaultInstance());
    }
    root.put(PutRequest.newBuilder().setKey(bytes("secret")).setLease(1));
    root.put(PutRequest.newBuilder().setKey(bytes("ada/shared")).setLease(2));
    var put = PutRequest.newBuilder().setKey(bytes("ada/leased"));
    fails(EtcdError.PERMISSION_DENIED, () -> ada.put(put.setLease(1)));
    ada.put(put.setLease(2));
    assertEquals(2, ada.get("ada/leased").getKvs(0).getLease());
  }
}
