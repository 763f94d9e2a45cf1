package meridian.simulate.workload;

import com.google.protobuf.Message;
import dev.meridian.v1.CommitRequest;
import dev.meridian.v1.EmptyResponse;
import dev.meridian.v1.Failure;
import dev.meridian.v1.GetRequest;
import dev.meridian.v1.GetResponse;
import dev.meridian.v1.GrantRequest;
import dev.meridian.v1.KeepAliveRequest;
import dev.meridian.v1.LockRequest;
import dev.meridian.v1.LockResponse;
import dev.meridian.v1.RenewalResponse;
import dev.meridian.v1.UnlockRequest;
import dev.meridian.v1.WriteResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.gateway.kv.SimulatedGateway;
import meridian.model.Invariant;
import meridian.simulate.kernel.EventCounters;
import meridian.simulate.kernel.SeededRandom;

/// Checks locks that are taken through gateways (rules X10, X18 and L16). Each client acts as a
/// gateway, and also sends delayed copies of the others' requests. A claim has at most one token,
/// does nothing after its unlock, and never overwrites what a later holder has written.
final class GatewayLocks {
  static final String FENCED_WRITES = "fenced writes through a gateway";

  private static final String LOCK = "c/gateway-lock";
  private static final String GUARDED = "z/gateway-token";
  private static final int WAITS_MAX = 3;
  private static final int RECENT_CLAIMS = 3;

  /// What the caller knows about one of its claims.
  private static final class Claim {
    final LockRequest request;
    long token;
    boolean isUnlocked;

    Claim(LockRequest request) {
      this.request = request;
    }
  }

  private final List<Claim> claims = new ArrayList<>();

  void step(BlockingTask task, EventCounters counters, SeededRandom chance) {
    task.sleep(chance.between(1, 1_500_000));
    var gateway = new Sender(task, counters, chance);
    if (!claims.isEmpty() && chance.percent(40)) {
      Claim delayed =
          claims.get((int) Math.max(0, claims.size() - chance.between(1, RECENT_CLAIMS)));
      gateway.lock(delayed);
      gateway.write(delayed);
    } else if (gateway.send(GrantRequest.newBuilder().setTtl("3s"))
        instanceof RenewalResponse granted) {
      var claim =
          new Claim(
              LockRequest.newBuilder()
                  .setKey(LOCK)
                  .setLease(granted.getLease())
                  .setClaim("c")
                  .setWait(chance.percent(80) ? "500ms" : "0s")
                  .build());
      claims.add(claim);
      for (int i = 0; i < WAITS_MAX && claim.token == 0; i++) {
        gateway.lock(claim);
        gateway.send(KeepAliveRequest.newBuilder().setLease(granted.getLease()));
      }
      gateway.write(claim);
      claim.isUnlocked =
          chance.percent(85)
              && gateway.send(
                      UnlockRequest.newBuilder()
                          .setKey(LOCK)
                          .setLease(granted.getLease())
                          .setClaim("c"))
                  instanceof EmptyResponse;
    }
  }

  private record Sender(BlockingTask task, EventCounters counters, SeededRandom chance) {
    Message send(Message.Builder request) {
      if (!task.isWorking()) {
        return Failure.getDefaultInstance();
      }
      Duration timeout = Duration.ofMillis(chance.percent(10) ? chance.between(1, 300) : 3_000);
      Message response =
          SimulatedGateway.call(task.database().withTimeout(timeout), request.build());
      if (response instanceof Failure failure) {
        Invariant.check(
            !failure.getReason().equals("INVALID_ARGUMENT"),
            "a gateway has refused a valid call: %s",
            failure.getMessage());
      }
      return response;
    }

    void lock(Claim claim) {
      boolean wasUnlocked = claim.isUnlocked;
      if (send(claim.request.toBuilder()) instanceof LockResponse lock && lock.getAcquired()) {
        Invariant.check(
            !wasUnlocked, "a claim has got the token %s after its unlock", lock.getToken());
        Invariant.check(
            claim.token == 0 || claim.token == lock.getToken(),
            "a claim has the tokens %s and %s",
            claim.token,
            lock.getToken());
        claim.token = lock.getToken();
      }
    }

    void write(Claim claim) {
      boolean wasUnlocked = claim.isUnlocked;
      if (claim.token == 0
          || !(send(GetRequest.newBuilder().addKeys(GUARDED).setForUpdate(true))
              instanceof GetResponse read)) {
        return;
      }
      var commit =
          CommitRequest.newBuilder().addAllUnchanged(read.getSeenList()).setHold(read.getHold());
      commit.addLocksBuilder().setKey(LOCK).setToken(claim.token);
      commit.addPutBuilder().setKey(GUARDED).setValue(Long.toString(claim.token));
      if (send(commit) instanceof WriteResponse) {
        long previous = read.getFound(0) ? Long.parseLong(read.getRows(0).getValue()) : 0;
        Invariant.check(
            !wasUnlocked && previous <= claim.token,
            "the former holder %s has written after %s",
            claim.token,
            previous);
        counters.count(FENCED_WRITES);
      }
    }
  }
}
