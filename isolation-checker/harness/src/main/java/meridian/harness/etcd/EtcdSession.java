package meridian.harness.etcd;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.Compare;
import dev.meridian.etcd.DeleteRangeRequest;
import dev.meridian.etcd.LeaseGrantRequest;
import dev.meridian.etcd.LeaseGrantResponse;
import dev.meridian.etcd.LeaseKeepAliveRequest;
import dev.meridian.etcd.LeaseKeepAliveResponse;
import dev.meridian.etcd.LeaseRevokeRequest;
import dev.meridian.etcd.LeaseRevokeResponse;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.PutResponse;
import dev.meridian.etcd.TxnRequest;
import dev.meridian.etcd.TxnResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import meridian.checker.Level;
import meridian.harness.etcd.EtcdHistory.Answer;
import meridian.harness.etcd.EtcdHistory.Entry;
import meridian.harness.etcd.EtcdHistory.Guard;
import meridian.harness.etcd.EtcdHistory.Lease;
import meridian.harness.etcd.EtcdHistory.Read;
import meridian.harness.etcd.EtcdHistory.Request;
import meridian.harness.etcd.EtcdHistory.Write;
import meridian.harness.workload.ClientOutcome;

/// One client. It writes and reads a few shared keys, watches all keys, and holds one lease at a
/// time, which it renews, revokes or abandons.
public final class EtcdSession {
  private static final int KEYS = 8;
  private static final Duration TTL = Duration.ofSeconds(4);
  private static final Duration FINISH_MAX = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(200);

  private final EtcdWorkload workload;
  private final Random random;
  private final ResumingWatch watch;
  private Optional<Lease> lease = Optional.empty();

  EtcdSession(EtcdWorkload workload, Random random) {
    this.workload = workload;
    this.random = random;
    this.watch = new ResumingWatch(workload);
  }

  public ClientOutcome<?> step() {
    try {
      watch.resume();
      switch (random.nextInt(10)) {
        case 0, 1 -> write(keys(1), List.of(), 0, Optional.empty());
        case 2, 3 -> writeSeveral();
        case 4 -> writeIfUnchanged();
        case 5 -> workload.read(0);
        case 6 -> workload.read(random.nextLong(workload.origin(), watch.through() + 1));
        case 7 -> disturbWatch();
        default -> lease.ifPresentOrElse(this::useLease, this::grantLease);
      }
      return new ClientOutcome.Committed<>(true);
    } catch (EtcdPort.CallFailedException failure) {
      return new ClientOutcome.Unknown<>(String.valueOf(failure.getMessage()));
    }
  }

  /// Waits until all leases have ended and the watch has caught up. Call it once, without faults.
  public void finish() {
    try (watch) {
      abandonLease();
      if (!await(() -> workload.read(0).entries().stream().allMatch(one -> one.lease() == 0))) {
        fail("leased keys remain although their leases are not renewed");
      }
      long last = workload.history.reads().stream().mapToLong(Read::revision).max().orElse(1);
      if (!await(() -> hasCaughtUp(last))) {
        fail("a watch does not reach revision " + last);
      }
    } finally {
      workload.finished();
    }
  }

  private boolean hasCaughtUp(long revision) {
    watch.resume();
    watch.requestProgress();
    return watch.through() >= revision;
  }

  private static boolean await(BooleanSupplier condition) {
    for (long end = System.nanoTime() + FINISH_MAX.toNanos(); System.nanoTime() < end; ) {
      try {
        if (condition.getAsBoolean()) {
          return true;
        }
      } catch (EtcdPort.CallFailedException notYet) {
        // A restarted server or gateway may still be catching up.
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    return false;
  }

  private void fail(String what) {
    workload.findings.add(
        Level.READ_COMMITTED,
        "%d seconds after the last fault, %s".formatted(FINISH_MAX.toSeconds(), what));
  }

  private List<String> keys(int count) {
    return random
        .ints(0, KEYS)
        .distinct()
        .limit(count)
        .mapToObj(n -> workload.key("etcd", n))
        .toList();
  }

  private void writeSeveral() {
    List<String> keys = keys(3);
    int puts = random.nextInt(1, keys.size() + 1);
    write(keys.subList(0, puts), keys.subList(puts, keys.size()), 0, Optional.empty());
  }

  private void writeIfUnchanged() {
    String guarded = keys(1).getFirst();
    long modified =
        workload.read(0).entries().stream()
            .filter(entry -> entry.key().equals(guarded))
            .mapToLong(Entry::modified)
            .findAny()
            .orElse(0);
    write(keys(1), List.of(), 0, Optional.of(new Guard(guarded, modified)));
  }

  private void disturbWatch() {
    if (random.nextInt(4) == 0) {
      watch.close();
    } else {
      watch.requestProgress();
    }
  }

  private void write(List<String> puts, List<String> deletes, long leaseId, Optional<Guard> guard) {
    var request = new Request("v" + workload.unique(), puts, deletes, leaseId, guard);
    long begun = System.nanoTime();
    var write = new Write(request, begun, Optional.empty(), false);
    try {
      TxnResponse response = send(request);
      var answer = new Answer(response.getHeader().getRevision(), System.nanoTime());
      write = new Write(request, begun, Optional.of(answer), !response.getSucceeded());
    } finally {
      workload.history.writes().add(write);
    }
  }

  private TxnResponse send(Request request) {
    var txn = TxnRequest.newBuilder();
    for (String key : request.puts()) {
      txn.addSuccessBuilder()
          .setRequestPut(
              PutRequest.newBuilder()
                  .setKey(ByteString.copyFromUtf8(key))
                  .setValue(ByteString.copyFromUtf8(request.value()))
                  .setLease(request.lease()));
    }
    for (String key : request.deletes()) {
      txn.addSuccessBuilder()
          .setRequestDeleteRange(
              DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)));
    }
    request
        .guard()
        .ifPresent(
            guard ->
                txn.addCompareBuilder()
                    .setKey(ByteString.copyFromUtf8(guard.key()))
                    .setTarget(Compare.CompareTarget.MOD)
                    .setModRevision(guard.modified()));
    if (txn.getSuccessCount() > 1 || txn.getCompareCount() > 0) {
      return workload.port.call("KV/Txn", txn.build(), TxnResponse.getDefaultInstance());
    }
    PutResponse put =
        workload.port.call(
            "KV/Put", txn.getSuccess(0).getRequestPut(), PutResponse.getDefaultInstance());
    return TxnResponse.newBuilder().setHeader(put.getHeader()).setSucceeded(true).build();
  }

  private void grantLease() {
    long begun = System.nanoTime();
    long id =
        workload
            .port
            .call(
                "Lease/LeaseGrant",
                LeaseGrantRequest.newBuilder().setTTL(TTL.toSeconds()).build(),
                LeaseGrantResponse.getDefaultInstance())
            .getID();
    lease = Optional.of(new Lease(id, TTL.toNanos(), begun, OptionalLong.empty()));
    List<String> keys =
        List.of(
            workload.key("leased", workload.unique()), workload.key("leased", workload.unique()));
    write(keys, List.of(), id, Optional.empty());
  }

  private void useLease(Lease held) {
    long begun = System.nanoTime();
    switch (random.nextInt(20)) {
      case 0 -> abandonLease();
      case 1 -> revoke(held, begun);
      default -> {
        LeaseKeepAliveResponse renewed =
            workload.port.call(
                "Lease/LeaseKeepAlive",
                LeaseKeepAliveRequest.newBuilder().setID(held.id()).build(),
                LeaseKeepAliveResponse.getDefaultInstance());
        if (renewed.getTTL() > 0) {
          lease = Optional.of(new Lease(held.id(), held.ttlNanos(), begun, OptionalLong.empty()));
        } else {
          abandonLease();
        }
      }
    }
  }

  private void revoke(Lease held, long begun) {
    lease =
        Optional.of(
            new Lease(held.id(), held.ttlNanos(), held.renewedNanos(), OptionalLong.of(begun)));
    abandonLease();
    workload.port.call(
        "Lease/LeaseRevoke",
        LeaseRevokeRequest.newBuilder().setID(held.id()).build(),
        LeaseRevokeResponse.getDefaultInstance());
    if (workload.read(0).entries().stream().anyMatch(entry -> entry.lease() == held.id())) {
      workload.findings.add(
          Level.READ_COMMITTED, "lease %x has keys after its revocation".formatted(held.id()));
    }
  }

  private void abandonLease() {
    lease.ifPresent(workload.history.leases()::add);
    lease = Optional.empty();
  }
}
