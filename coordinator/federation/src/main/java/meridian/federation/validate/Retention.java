package meridian.federation.validate;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.Command;
import meridian.federation.block.Header;
import meridian.federation.entry.Request;
import meridian.federation.membership.CodecSupport;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// Derives from the chain's time which versions and outcomes replicas may garbage-collect, so that
/// a leader cannot discard data early (rules J5, Z5, D3).
public final class Retention {
  /// How long a `Retain` request lasts.
  public static final long CLAIM_MILLIS = 60_000;

  /// The minimum interval between two `Retain` requests of a server.
  public static final long CLAIM_GAP_MILLIS = 5_000;

  private static final long COLLECT_MILLIS = 10_000;
  private static final long OUTCOME_MILLIS = 600_000;
  private static final long VERSION_MILLIS = 90_000;
  private static final int SAMPLES_MAX = 64;

  /// A past position of the chain, to which the garbage collection horizon can later advance.
  private record Sample(Timestamp time, long slot, Timestamp tsMax) {}

  private record Claim(Timestamp issued, Timestamp from) {}

  private final List<Sample> samples = new ArrayList<>();
  private final SortedMap<NodeId, Claim> claims = new TreeMap<>();

  /// For each other shard, the time up to which it has decided all transactions. The next garbage
  /// collection uses these values.
  private final SortedMap<ShardId, Timestamp> reported = new TreeMap<>();

  Retention copy() {
    var copy = new Retention();
    copy.samples.addAll(samples);
    copy.claims.putAll(claims);
    copy.reported.putAll(reported);
    return copy;
  }

  /// Whether a request is neither a replay nor too soon after the previous one.
  public boolean accepts(NodeId server, Request.Retain request, Timestamp time) {
    Claim last = claims.get(server);
    return !isExpired(request.issued(), time)
        && (last == null || !request.issued().isBefore(last.issued.plusMillis(CLAIM_GAP_MILLIS)));
  }

  /// Returns the oldest timestamp that a server retains, or [Timestamp#MAX] if it has no claim that
  /// lasts until `time`.
  public Timestamp claimOf(NodeId server, Timestamp time) {
    Claim claim = claims.get(server);
    return claim == null || isExpired(claim.issued, time) ? Timestamp.MAX : claim.from;
  }

  void claim(NodeId server, Request.Retain request) {
    claims.put(server, new Claim(request.issued(), request.from()));
  }

  private static boolean isExpired(Timestamp issued, Timestamp time) {
    return issued.isBefore(time.minusMillis(CLAIM_MILLIS));
  }

  boolean advancesSettlement(Header other) {
    return other.settled().isAfter(reported.getOrDefault(other.shard(), Timestamp.ZERO));
  }

  void report(Header other) {
    reported.put(other.shard(), other.settled());
  }

  /// Returns the garbage collection command that ends a block, if one is due.
  Optional<Command.Collect> collect(Timestamp time, long slot, Timestamp tsMax) {
    if (!samples.isEmpty() && time.isBefore(samples.getLast().time.plusMillis(COLLECT_MILLIS))) {
      return Optional.empty();
    }
    samples.add(new Sample(time, slot, tsMax));
    if (samples.size() > SAMPLES_MAX) {
      samples.remove(SAMPLES_MAX / 2);
    }
    claims.values().removeIf(claim -> isExpired(claim.issued, time));
    Timestamp claimed = oldestClaim(time);
    if (claimed.equals(Timestamp.ZERO)) {
      return Optional.empty();
    }
    Timestamp oldest = time.minusMillis(VERSION_MILLIS);
    var horizon = new Sample(Timestamp.ZERO, 0, Timestamp.ZERO);
    while (samples.getFirst().time.isBefore(oldest)
        && !samples.getFirst().tsMax.isAfter(Timestamp.min(oldest, claimed))) {
      horizon = samples.removeFirst();
    }
    Timestamp watermark = time.minusMillis(OUTCOME_MILLIS);
    return Optional.of(new Command.Collect(watermark, reported, horizon.slot, horizon.tsMax));
  }

  /// Returns the oldest timestamp that a server has asked to retain. Once garbage collection is a
  /// day behind, one collection ignores all such requests, so that a faulty member cannot block
  /// collection forever. That collection also discards the snapshots and checkpoints of honest
  /// members, but a faulty member can cause this only once a day.
  private Timestamp oldestClaim(Timestamp time) {
    return samples.getFirst().time.isBefore(time.minusMillis(Limits.SNAPSHOT_KEPT_MILLIS_MAX))
        ? Timestamp.MAX
        : claims.values().stream().map(Claim::from).reduce(Timestamp.MAX, Timestamp::min);
  }

  static Retention read(Decoder in) {
    var retention = new Retention();
    retention.samples.addAll(
        in.list(SAMPLES_MAX, from -> new Sample(from.timestamp(), from.u63(), from.timestamp())));
    for (int left = in.i32(); left > 0; left--) {
      retention.claims.put(new NodeId(in.u63()), new Claim(in.timestamp(), in.timestamp()));
    }
    for (int left = in.i32(); left > 0; left--) {
      retention.reported.put(CodecSupport.readShard(in), in.timestamp());
    }
    return retention;
  }

  void write(Encoder out) {
    out.list(
        samples,
        (sample, to) -> to.timestamp(sample.time).i64(sample.slot).timestamp(sample.tsMax));
    out.i32(claims.size());
    claims.forEach(
        (server, claim) -> out.i64(server.number()).timestamp(claim.issued).timestamp(claim.from));
    out.i32(reported.size());
    reported.forEach((shard, settled) -> out.i32(shard.number()).timestamp(settled));
  }
}
