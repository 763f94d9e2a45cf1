package meridian.simulate.workload.etcd;

import static meridian.simulate.workload.etcd.EtcdWorkload.key;
import static meridian.simulate.workload.etcd.EtcdWorkload.someEnd;
import static meridian.simulate.workload.etcd.EtcdWorkload.someLetter;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.meridian.etcd.CompactionRequest;
import dev.meridian.etcd.CompactionResponse;
import dev.meridian.etcd.Compare;
import dev.meridian.etcd.DeleteRangeRequest;
import dev.meridian.etcd.DeleteRangeResponse;
import dev.meridian.etcd.KeyValue;
import dev.meridian.etcd.LeaseGrantRequest;
import dev.meridian.etcd.LeaseGrantResponse;
import dev.meridian.etcd.LeaseRevokeRequest;
import dev.meridian.etcd.LeaseRevokeResponse;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.PutResponse;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RangeResponse;
import dev.meridian.etcd.RequestOp;
import dev.meridian.etcd.ResponseHeader;
import dev.meridian.etcd.ResponseOp;
import dev.meridian.etcd.TxnRequest;
import dev.meridian.etcd.TxnResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.EtcdException;
import meridian.model.Invariant;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.fault.DisruptionKind;
import meridian.simulate.kernel.EventCounters;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.EtcdOracle;

/// A client of etcd that reads, writes and compacts, usually one request at a time. Some of its
/// keys have leases, which it renews, revokes or lets expire.
final class KeyValueCaller {
  private static final long TTL_SECONDS = 2;

  /// The errors that this run's faults can cause.
  private final List<EtcdError> faults;

  private final EtcdWorkload workload;
  private final SimEtcdGateway gateway;
  private final EtcdOracle oracle;
  private final EventCounters tally;
  private final SeededRandom chance;
  private final long thinkMicrosMax;
  private final boolean usesLeases;

  /// The key that was read last, which the next transaction compares.
  private KeyValue known = KeyValue.newBuilder().setKey(key('a')).build();

  /// The revision of an earlier response, or 0.
  private long earlier;

  private long lease;

  /// The start of the lease's grant, or of its latest renewal.
  private EtcdOracle.Start renewed;

  KeyValueCaller(
      EtcdWorkload workload,
      SimEtcdGateway gateway,
      SimulatedCluster cluster,
      SeededRandom chance) {
    this.faults =
        cluster.has(DisruptionKind.FULL_DISKS)
            ? List.of(EtcdError.TIMED_OUT, EtcdError.TOO_MANY_REQUESTS, EtcdError.NO_SPACE)
            : List.of(EtcdError.TIMED_OUT, EtcdError.TOO_MANY_REQUESTS);
    this.workload = workload;
    this.gateway = gateway;
    this.oracle = cluster.oracles().etcd();
    this.renewed = oracle.start();
    this.tally = cluster.world().tally();
    this.chance = chance;
    this.thinkMicrosMax = workload.thinkMicrosMax();
    this.usesLeases = workload.usesLeases(cluster.world().seed());
  }

  void step() {
    gateway.await(chance.between(1, thinkMicrosMax), () -> false);
    if (!gateway.isWorking()) {
      return;
    }
    long kind = chance.between(0, 99);
    if (kind < 28) {
      range();
    } else if (kind < 55) {
      startPut(somePut(key(someLetter(chance))).setLease(chance.flip() ? lease : 0)).run();
    } else if (kind < 65) {
      burst();
    } else if (kind < 84) {
      transact();
    } else if (kind < 90) {
      delete();
    } else if (kind < 92) {
      compact();
    } else if (lease != 0 && kind < 95) {
      renew();
    } else if (usesLeases) {
      changeLease();
    }
  }

  /// Starts gets and plain puts of one key together, so that they share rounds (rules K40, K41).
  private void burst() {
    ByteString busy = key(someLetter(chance));
    List<Runnable> started = new ArrayList<>();
    for (long left = chance.between(3, 7); left > 0; left--) {
      started.add(
          chance.percent(35)
              ? startPut(somePut(busy).clearPrevKv())
              : startRange(RangeRequest.newBuilder().setKey(key(someLetter(chance)))));
    }
    started.forEach(Runnable::run);
  }

  private void range() {
    char start = someLetter(chance);
    var request = RangeRequest.newBuilder().setKey(key(start)).setRangeEnd(someEnd(start, chance));
    request.setLimit(chance.percent(20) ? 2 : 0);
    if (chance.percent(15)) {
      request.setRevision(earlier);
    } else {
      request.setSerializable(chance.percent(15));
    }
    startRange(request).run();
  }

  /// Returns what waits for the response.
  private Runnable startRange(RangeRequest.Builder request) {
    EtcdOracle.Start began = oracle.start();
    Stream<EtcdError> allowed =
        request.getRevision() > 0 ? Stream.of(EtcdError.COMPACTED) : Stream.empty();
    var answer = start("KV/Range", request, RangeResponse.class, allowed);
    return () -> answer.get().ifPresent(response -> onRange(began, request, response));
  }

  private void onRange(
      EtcdOracle.Start began, RangeRequest.Builder request, RangeResponse response) {
    known = response.getKvsCount() > 0 ? chance.pick(response.getKvsList()) : known;
    tally.count(EtcdWorkload.READS);
    answered(
        began,
        RequestOp.newBuilder().setRequestRange(request),
        ResponseOp.newBuilder().setResponseRange(response),
        response.getHeader());
  }

  private PutRequest.Builder somePut(ByteString key) {
    return PutRequest.newBuilder()
        .setKey(key)
        .setValue(workload.nextValue())
        .setPrevKv(chance.flip());
  }

  private Runnable startPut(PutRequest.Builder request) {
    EtcdOracle.Start began = oracle.start();
    var answer = start("KV/Put", request, PutResponse.class, leaseErrors());
    return () -> answer.get().ifPresent(response -> onPut(began, request, response));
  }

  private void onPut(EtcdOracle.Start began, PutRequest.Builder request, PutResponse response) {
    tally.count(EtcdWorkload.WRITES);
    answered(
        began,
        RequestOp.newBuilder().setRequestPut(request),
        ResponseOp.newBuilder().setResponsePut(response),
        response.getHeader());
  }

  private void delete() {
    char start = someLetter(chance);
    var request =
        DeleteRangeRequest.newBuilder().setKey(key(start)).setRangeEnd(someEnd(start, chance));
    EtcdOracle.Start began = oracle.start();
    send("KV/DeleteRange", request, DeleteRangeResponse.class, Stream.empty())
        .ifPresent(
            response ->
                answered(
                    began,
                    RequestOp.newBuilder().setRequestDeleteRange(request),
                    ResponseOp.newBuilder().setResponseDeleteRange(response),
                    response.getHeader()));
  }

  /// Writes two keys if one of them is unchanged, and otherwise reads it, as Kubernetes does.
  private void transact() {
    var request = TxnRequest.newBuilder();
    request
        .addCompareBuilder()
        .setKey(known.getKey())
        .setTarget(Compare.CompareTarget.MOD)
        .setModRevision(known.getModRevision());
    Stream.of(known.getKey(), key(someLetter(chance)))
        .distinct()
        .forEach(key -> request.addSuccessBuilder().setRequestPut(somePut(key)));
    request.addFailureBuilder().getRequestRangeBuilder().setKey(known.getKey());
    EtcdOracle.Start began = oracle.start();
    send("KV/Txn", request, TxnResponse.class, Stream.empty())
        .ifPresent(
            response -> {
              List<KeyValue> found = response.getResponses(0).getResponseRange().getKvsList();
              known =
                  found.isEmpty()
                      ? KeyValue.newBuilder().setKey(known.getKey()).build()
                      : found.getFirst();
              answered(
                  began,
                  RequestOp.newBuilder().setRequestTxn(request),
                  ResponseOp.newBuilder().setResponseTxn(response),
                  response.getHeader());
            });
  }

  private void compact() {
    var request = CompactionRequest.newBuilder().setRevision(earlier);
    EtcdOracle.Start began = oracle.start();
    send("KV/Compact", request, CompactionResponse.class, Stream.of(EtcdError.COMPACTED))
        .ifPresent(
            response -> {
              oracle.covered(began, response.getHeader().getRevision());
              oracle.compacted(began, request.getRevision());
            });
  }

  private Stream<EtcdError> leaseErrors() {
    return gateway.hasLogin()
        ? Stream.of(EtcdError.LEASE_NOT_FOUND, EtcdError.PERMISSION_DENIED)
        : Stream.of(EtcdError.LEASE_NOT_FOUND);
  }

  /// Sometimes waits until the lease is about to expire, or has.
  private void renew() {
    gateway.await(chance.percent(20) ? chance.between(1_500_000, 4_000_000) : 1, () -> false);
    EtcdOracle.Start began = oracle.start();
    try {
      if (gateway.renew(lease, Duration.ofSeconds(3)) > 0) {
        renewed = began;
      } else {
        tally.count(EtcdWorkload.EXPIRIES);
        oracle.expired(renewed, TTL_SECONDS);
        lease = 0;
      }
    } catch (EtcdException failure) {
      Invariant.check(
          faults.stream().anyMatch(failure::is), "no fault explains: %s", failure.text());
    }
  }

  private void changeLease() {
    if (lease != 0 && chance.flip()) {
      var request = LeaseRevokeRequest.newBuilder().setID(lease);
      EtcdOracle.Start began = oracle.start();
      send("Lease/LeaseRevoke", request, LeaseRevokeResponse.class, leaseErrors())
          .filter(_ -> gateway.hasLogin())
          .ifPresent(
              response -> {
                tally.count(EtcdWorkload.REVOCATIONS);
                oracle.revoked(began, response.getHeader().getRevision());
              });
    }
    var request = LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS);
    renewed = oracle.start();
    lease =
        send("Lease/LeaseGrant", request, LeaseGrantResponse.class, Stream.empty())
            .map(LeaseGrantResponse::getID)
            .orElse(0L);
  }

  private void answered(
      EtcdOracle.Start began,
      RequestOp.Builder request,
      ResponseOp.Builder response,
      ResponseHeader header) {
    oracle.answered(began, request.build(), response.build(), header.getRevision());
    earlier = chance.percent(20) ? header.getRevision() : earlier;
  }

  private <R> Optional<R> send(
      String method, Message.Builder request, Class<R> type, Stream<EtcdError> allowed) {
    return start(method, request, type, allowed).get();
  }

  private <R> Supplier<Optional<R>> start(
      String method, Message.Builder request, Class<R> type, Stream<EtcdError> allowed) {
    Duration timeout = Duration.ofMillis(chance.percent(10) ? chance.between(1, 300) : 3_000);
    Supplier<Message> response =
        gateway.start(method, request.build(), timeout, chance.percent(70));
    return () -> {
      try {
        return Optional.of(type.cast(response.get()));
      } catch (EtcdException failure) {
        Invariant.check(
            Stream.concat(faults.stream(), allowed).anyMatch(failure::is),
            "no fault explains that %s %s has failed with: %s",
            method,
            request,
            failure.text());
        if (!failure.is(EtcdError.TIMED_OUT)) {
          putsOf(request.build()).forEach(oracle::refused);
        }
        return Optional.empty();
      }
    };
  }

  private static List<PutRequest> putsOf(Message request) {
    return switch (request) {
      case PutRequest put -> List.of(put);
      case TxnRequest txn -> txn.getSuccessList().stream().map(RequestOp::getRequestPut).toList();
      default -> List.of();
    };
  }
}
