package meridian.gateway.etcd;

import static meridian.gateway.etcd.EtcdServerTest.fails;
import static meridian.gateway.etcd.TestClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.meridian.etcd.AuthStatusRequest;
import dev.meridian.etcd.AuthStatusResponse;
import dev.meridian.etcd.AuthenticateRequest;
import dev.meridian.etcd.AuthenticateResponse;
import dev.meridian.etcd.CompactionRequest;
import dev.meridian.etcd.CompactionResponse;
import dev.meridian.etcd.DeleteRangeRequest;
import dev.meridian.etcd.DeleteRangeResponse;
import dev.meridian.etcd.LeaseGrantRequest;
import dev.meridian.etcd.LeaseGrantResponse;
import dev.meridian.etcd.LeaseKeepAliveRequest;
import dev.meridian.etcd.LeaseKeepAliveResponse;
import dev.meridian.etcd.LeaseRevokeRequest;
import dev.meridian.etcd.LeaseRevokeResponse;
import dev.meridian.etcd.LeaseTimeToLiveRequest;
import dev.meridian.etcd.LeaseTimeToLiveResponse;
import dev.meridian.etcd.MemberListRequest;
import dev.meridian.etcd.MemberListResponse;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RequestOp;
import dev.meridian.etcd.StatusRequest;
import dev.meridian.etcd.StatusResponse;
import dev.meridian.etcd.TxnRequest;
import dev.meridian.etcd.WatchRequest;
import dev.meridian.etcd.WatchResponse;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.gateway.etcd.call.EtcdError;
import meridian.model.ErrorReason;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.Value;
import meridian.rights.Grant;
import meridian.rights.Right;
import meridian.rights.User;
import meridian.server.auth.Caller;
import meridian.server.auth.TicketIssuer;
import meridian.server.auth.UserChanges;
import meridian.storage.Feature;
import meridian.txn.ClientMessage.EtcdRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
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

  private static String secretIn(String token) {
    return new String(Base64.getDecoder().decode(token), StandardCharsets.UTF_8).split(":", 2)[1];
  }

  private static Database connect(String name, String secret) {
    String login = name + ":" + URLEncoder.encode(secret, StandardCharsets.UTF_8) + "@";
    return Meridian.connect(etcd.server().uri().replace("//", "//" + login));
  }

  @Test
  void aTokenHidesThePasswordAndEndsWithIt() throws Exception {
    etcd.server().node().addUser("cy", SECRET, false, List.of(grant(Right.WRITE, "cy/")));
    String token = token("cy", SECRET);
    assertFalse(secretIn(token).contains("horse"));
    try (Database db = connect("cy", secretIn(token))) {
      assertTrue(db.tickets().millisLeft() <= Duration.ofMinutes(15).toMillis());
    }
    for (int gateway = 0; gateway < 2; gateway++) {
      etcd.connect(gateway).with("token", token).put("cy/1", "x");
    }
    var _ =
        etcd.server()
            .node()
            .directory()
            .change(Feature.USERS, UserChanges.password("cy", "another horse"));
    for (int gateway = 0; gateway < 2; gateway++) {
      TestClient client = etcd.connect(gateway).with("token", token);
      fails(EtcdError.INVALID_AUTH_TOKEN, () -> client.get("cy/1"));
      fails(EtcdError.INVALID_AUTH_TOKEN, () -> renew(client, 1));
    }
    assertEquals(
        1, etcd.connect(1).with("token", token("cy", "another horse")).get("cy/1").getCount());
  }

  @Test
  void aTokenExpiresButItsStreamsContinue() throws Exception {
    User user = etcd.server().node().directory().store().read().find("ada").orElseThrow();
    long end = System.currentTimeMillis() + 5_000;
    var issuer = new TicketIssuer(etcd.server().node().directory().store()::database);
    String ticket =
        issuer.issue(1, new Caller(user, Optional.empty(), end), SECRET, false, end).brief();
    var grant = LeaseGrantRequest.newBuilder().setID(9).setTTL(1_000).build();
    ada.call("Lease/LeaseGrant", grant, LeaseGrantResponse.getDefaultInstance());
    String token =
        Base64.getEncoder().encodeToString(("ada:" + ticket).getBytes(StandardCharsets.UTF_8));
    TestClient client = etcd.connect(1).with("token", token);
    var create = WatchRequest.newBuilder();
    create.getCreateRequestBuilder().setKey(bytes("ada/watched"));
    try (var early = client.open("Watch/Watch", WatchResponse.getDefaultInstance());
        var late = client.open("Watch/Watch", WatchResponse.getDefaultInstance())) {
      assertFalse(early.send(create.build()).take().getCanceled());
      assertEquals(token, token("ada", ticket), "a token must not yield a later one");
      Thread.sleep(Math.max(0, end + 1_500 - System.currentTimeMillis()));

      fails(EtcdError.INVALID_AUTH_TOKEN, () -> client.get("ada/1"));
      fails(EtcdError.AUTH_FAILED, () -> token("ada", ticket));
      assertTrue(
          late.send(create.build())
              .take()
              .getCancelReason()
              .endsWith(EtcdError.INVALID_AUTH_TOKEN.text()));
      ada.put("ada/watched", "x");
      assertEquals(1, early.take().getEventsCount());
    }
    assertEquals(1_000, renew(client, 9));
    String forged =
        Base64.getEncoder().encodeToString(("root:" + ticket).getBytes(StandardCharsets.UTF_8));
    fails(EtcdError.INVALID_AUTH_TOKEN, () -> renew(etcd.connect(1).with("token", forged), 9));
  }

  private static long renew(TestClient client, long lease) {
    var request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    return client
        .call("Lease/LeaseKeepAlive", request, LeaseKeepAliveResponse.getDefaultInstance())
        .getTTL();
  }

  @Test
  void aNativeClientGainsNothingOverAnotherUsersLease() {
    var grant = LeaseGrantRequest.newBuilder().setID(7).setTTL(1_000).build();
    root.call("Lease/LeaseGrant", grant, LeaseGrantResponse.getDefaultInstance());
    root.put(PutRequest.newBuilder().setKey(bytes("hidden")).setLease(7));
    try (Database connection = connect("ada", SECRET)) {
      Database db = connection.withReservedKeys();
      for (Executable attempt :
          List.<Executable>of(
              () -> db.put(EtcdLeaseRows.deadline(7), Value.number(0)),
              () -> db.put(EtcdLeaseRows.CLOCK, Value.number(Long.MAX_VALUE)),
              () -> db.scan(EtcdLeaseRows.attachedTo(7)).list().isEmpty(),
              () -> db.send(EtcdRequest.of(EtcdRequest.Action.REVOKE, 7)),
              () -> db.send(EtcdRequest.of(EtcdRequest.Action.LIST_KEYS, 7)))) {
        var refusal = assertThrows(MeridianException.class, attempt);
        assertEquals(ErrorReason.PERMISSION_DENIED, refusal.errorReason());
        assertFalse(String.valueOf(refusal.getMessage()).contains("hidden"));
      }
    }
    assertEquals(1, root.get("hidden").getCount());
  }

  @Test
  void aUserWithFewRightsHasItsOwnLeasesAndCompacts() {
    var grant = LeaseGrantRequest.newBuilder().setID(8).setTTL(1_000).build();
    ada.call("Lease/LeaseGrant", grant, LeaseGrantResponse.getDefaultInstance());
    fails(
        EtcdError.LEASE_EXISTS,
        () -> ada.call("Lease/LeaseGrant", grant, LeaseGrantResponse.getDefaultInstance()));
    for (int batch = 0; batch < 3; batch++) {
      var txn = TxnRequest.newBuilder();
      for (int i = 0; i < 100; i++) {
        txn.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(bytes("ada/8/" + batch + "/" + i))
            .setLease(8);
      }
      ada.txn(txn);
    }
    try (var stream =
        ada.open("Lease/LeaseKeepAlive", LeaseKeepAliveResponse.getDefaultInstance())) {
      assertEquals(
          1_000, stream.send(LeaseKeepAliveRequest.newBuilder().setID(8).build()).take().getTTL());
      assertEquals(
          0, stream.send(LeaseKeepAliveRequest.newBuilder().setID(-9).build()).take().getTTL());
    }
    var list = LeaseTimeToLiveRequest.newBuilder().setID(8).setKeys(true).build();
    assertEquals(
        300,
        ada.call("Lease/LeaseTimeToLive", list, LeaseTimeToLiveResponse.getDefaultInstance())
            .getKeysCount());
    var revoke = LeaseRevokeRequest.newBuilder().setID(8).build();
    long revision =
        ada.call("Lease/LeaseRevoke", revoke, LeaseRevokeResponse.getDefaultInstance())
            .getHeader()
            .getRevision();
    assertEquals(0, ada.get("ada/8/0/0").getCount());
    ada.call(
        "KV/Compact",
        CompactionRequest.newBuilder().setRevision(revision).build(),
        CompactionResponse.getDefaultInstance());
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
