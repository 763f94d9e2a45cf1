package meridian.backup.etcd.source;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.meridian.etcd.AuthenticateRequest;
import dev.meridian.etcd.AuthenticateResponse;
import dev.meridian.etcd.LeaseLeasesRequest;
import dev.meridian.etcd.LeaseLeasesResponse;
import dev.meridian.etcd.LeaseStatus;
import dev.meridian.etcd.LeaseTimeToLiveRequest;
import dev.meridian.etcd.LeaseTimeToLiveResponse;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RangeResponse;
import dev.meridian.etcd.ResponseHeader;
import dev.meridian.etcd.WatchCreateRequest;
import dev.meridian.etcd.WatchRequest;
import dev.meridian.etcd.WatchResponse;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.grpc.client.GrpcClientOptions;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import meridian.backup.BackupException;
import meridian.backup.ProgressReporter;
import meridian.backup.Ticker;
import meridian.client.grpc.Dial;
import meridian.client.grpc.Dialling;
import meridian.exit.ExitCode;
import meridian.model.KeyRange;
import meridian.net.HostPort;

/// A blocking, read-only client of one etcd cluster. All reads are linearizable. Not thread-safe.
public final class EtcdClient implements AutoCloseable {
  private static final Duration OUTAGE_MAX = Duration.ofMinutes(2);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final int LOGINS_MAX = 3;

  /// As a key, the smallest one; as the end of a range, no bound.
  static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final EtcdEndpoints endpoints;
  private final ProgressReporter warnings;
  private final Vertx vertx = Vertx.vertx(Dialling.clientOptions());
  private final Context loop = vertx.getOrCreateContext();
  private Dial connection;
  private int member;
  private Optional<AuthenticateRequest> login = Optional.empty();
  private Optional<String> token = Optional.empty();
  private Optional<GrpcCall<WatchResponse>> watch = Optional.empty();
  private Optional<String> clusterId = Optional.empty();

  public EtcdClient(EtcdEndpoints endpoints, PrintWriter err) {
    this.endpoints = endpoints;
    this.warnings = new ProgressReporter(err, "");
    this.connection = dial();
  }

  /// Makes all later calls as this user, logging in again whenever the token expires.
  public void useLogin(String user, String password) {
    login =
        Optional.of(AuthenticateRequest.newBuilder().setName(user).setPassword(password).build());
  }

  /// Returns the ID of the cluster that answered the first call.
  public String clusterId() {
    return clusterId.orElseThrow();
  }

  /// Returns the cluster's current revision.
  ///
  /// @param readable keys that the user may read
  public long revision(KeyRange readable) {
    return range(request(readable, 0).clearRangeEnd().setCountOnly(true).build())
        .getHeader()
        .getRevision();
  }

  public long count(KeyRange keys, long revision) {
    return range(request(keys, revision).setCountOnly(true).build()).getCount();
  }

  public EtcdScan scan(KeyRange keys, long revision) {
    return new EtcdScan(this::range, request(keys, revision));
  }

  /// Like [#scan], but all values are empty.
  public EtcdScan scanKeys(KeyRange keys, long revision) {
    return new EtcdScan(this::range, request(keys, revision).setKeysOnly(true));
  }

  /// Returns the IDs of all leases.
  public List<Long> leases() {
    LeaseLeasesResponse response =
        retry(
            () ->
                start(
                        "Lease/LeaseLeases",
                        LeaseLeasesRequest.getDefaultInstance(),
                        LeaseLeasesResponse.parser())
                    .take());
    checkCluster(response.getHeader());
    return response.getLeasesList().stream().map(LeaseStatus::getID).toList();
  }

  /// Returns a lease, or empty if it has ended.
  public Optional<EtcdLease> lease(long lease) {
    LeaseTimeToLiveResponse response =
        retry(
            () ->
                start(
                        "Lease/LeaseTimeToLive",
                        LeaseTimeToLiveRequest.newBuilder().setID(lease).build(),
                        LeaseTimeToLiveResponse.parser())
                    .take());
    checkCluster(response.getHeader());
    // etcd rounds down, and reports centuries during a change of leader.
    return response.getTTL() < 0
        ? Optional.empty()
        : Optional.of(
            new EtcdLease(
                response.getGrantedTTL(),
                Math.min(response.getTTL() + 1, response.getGrantedTTL())));
  }

  /// Starts a watch of the changes after a revision. Only one may be open at a time.
  public EtcdWatch watch(KeyRange keys, long after) {
    // Starting one revision early makes etcd report a compaction at exactly the next revision. Some
    // releases silently drop that revision's deletions (etcd issue 18089).
    RangeRequest.Builder range = request(keys, after);
    WatchRequest request =
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(range.getKey())
                    .setRangeEnd(range.getRangeEnd())
                    .setStartRevision(after)
                    .setProgressNotify(true)
                    .setFragment(true))
            .build();
    return retry(
        () -> {
          GrpcCall<WatchResponse> call = start("Watch/Watch", request, WatchResponse.parser());
          WatchResponse created = call.take();
          checkCluster(created.getHeader());
          if (created.getCanceled()) {
            call.close();
            throw new CallException(created.getCancelReason());
          }
          watch = Optional.of(call);
          return new EtcdWatch(call, after);
        });
  }

  private static RangeRequest.Builder request(KeyRange keys, long revision) {
    return RangeRequest.newBuilder()
        .setKey(keys.start().isEmpty() ? ZERO : ByteString.copyFrom(keys.start().unsafeBytes()))
        .setRangeEnd(keys.end().map(end -> ByteString.copyFrom(end.unsafeBytes())).orElse(ZERO))
        .setRevision(revision);
  }

  private RangeResponse range(RangeRequest request) {
    try {
      RangeResponse response =
          retry(() -> start("KV/Range", request, RangeResponse.parser()).take());
      checkCluster(response.getHeader());
      return response;
    } catch (CallException failure) {
      throw failure.kind() == CallException.Kind.COMPACTED
          ? new CompactedException(request.getRevision())
          : failure;
    }
  }

  private void checkCluster(ResponseHeader header) {
    String id = Long.toHexString(header.getClusterId());
    if (!clusterId.orElse(id).equals(id)) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          "%s belongs to etcd cluster %s, not %s: name only members of one cluster"
              .formatted(address(), id, clusterId()));
    }
    clusterId = Optional.of(id);
  }

  private <T> T retry(Supplier<T> call) {
    long begun = System.nanoTime();
    int logins = 0;
    Map<Integer, String> failures = new TreeMap<>();
    while (true) {
      try {
        if (token.isEmpty()) {
          token =
              login.map(
                  user ->
                      start("Auth/Authenticate", user, AuthenticateResponse.parser())
                          .take()
                          .getToken());
        }
        return call.get();
      } catch (CallException failure) {
        switch (failure.kind()) {
          case COMPACTED, TOO_LARGE -> throw failure;
          case LOGINS_DISABLED -> login = Optional.empty();
          // Some releases report a watch's expired token as a missing permission.
          case NEEDS_LOGIN, DENIED -> {
            if (token.isEmpty() || ++logins == LOGINS_MAX) {
              throw new BackupException(
                  ExitCode.NO_PERMISSION,
                  "etcd refuses the request (%s): check --etcd-user, its password, and its permission to read the whole prefix"
                      .formatted(failure.getMessage()));
            }
            token = Optional.empty();
          }
          case UNAVAILABLE -> {
            failures.put(member, address() + ": " + failure.getMessage());
            // Before the first answer, wrong options are more likely than an outage.
            if (clusterId.isEmpty()
                ? failures.size() == endpoints.members().size()
                : System.nanoTime() - begun > OUTAGE_MAX.toNanos()) {
              throw new BackupException(
                  ExitCode.UNAVAILABLE,
                  "etcd does not answer %s TLS (%s): check the addresses and certificates, and run the command again"
                      .formatted(
                          endpoints.http().isSsl() ? "with" : "without",
                          String.join("; ", failures.values())));
            }
            failOver(failure);
          }
        }
      }
    }
  }

  private void failOver(CallException failure) {
    warnings.warnOnce("etcd at " + address() + ": " + failure.getMessage() + "; retrying");
    watch.ifPresent(call -> call.fail(failure));
    watch = Optional.empty();
    connection.close();
    connection = dial();
    member = (member + 1) % endpoints.members().size();
    if (member == 0) {
      Ticker.SYSTEM.pause(PAUSE);
    }
  }

  private <T> GrpcCall<T> start(String method, MessageLite request, Parser<T> parser) {
    var call = new GrpcCall<>(loop, parser);
    call.start(connection.client(), address(), method, token, request);
    return call;
  }

  private HostPort address() {
    return endpoints.members().get(member);
  }

  private Dial dial() {
    return new Dial(
        vertx,
        new GrpcClientOptions().setMaxMessageSize(GrpcCall.MESSAGE_BYTES_MAX),
        endpoints.http(),
        Optional.empty());
  }

  @Override
  public void close() {
    vertx.close();
  }
}
