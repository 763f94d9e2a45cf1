package meridian.federation.validate;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.federation.entry.Approval;
import meridian.federation.entry.ConfigurationChange;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.entry.Rekey;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.ConfigurationProposals;
import meridian.federation.membership.Member;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.Timestamp;

/// The pending approvals and past key changes that shard 0 has logged. They determine when a
/// proposal has a quorum, and expose replayed changes (rules D5, D6).
public final class ReconfigurationState {
  /// The minimum interval between two key changes of a member.
  public static final long REKEY_GAP_MILLIS = 600_000;

  /// A member's latest approval.
  public record Pending(Hash proposal, Timestamp issued) {}

  private record KeyChange(Timestamp issued, Timestamp logged) {}

  private final SortedMap<Integer, Pending> pending = new TreeMap<>();
  private final SortedMap<NodeId, KeyChange> keyChanges = new TreeMap<>();
  private ShardActivity activity = new ShardActivity();
  private int approved;
  private int highestFormerNumber;

  ReconfigurationState copy() {
    var copy = new ReconfigurationState();
    copy.pending.putAll(pending);
    copy.keyChanges.putAll(keyChanges);
    copy.activity = activity.copy();
    copy.approved = approved;
    copy.highestFormerNumber = highestFormerNumber;
    return copy;
  }

  /// The number of the last configuration that a quorum has approved, or 0. An approval is valid
  /// only if its proposal has the next number. Configurations created by key changes do not count,
  /// or a member could void the pending approvals of its own removal by changing a server key.
  public int approved() {
    return approved;
  }

  /// Returns the pending approvals by member number.
  public SortedMap<Integer, Pending> pending() {
    return new TreeMap<>(pending);
  }

  public ShardActivity activity() {
    return activity;
  }

  /// The highest number that an organization has ever had.
  public int highestNumber(Configuration current) {
    return current.organizations().mapToInt(Member::number).reduce(highestFormerNumber, Math::max);
  }

  /// Whether an admissible change is neither a replay nor premature.
  public boolean accepts(ConfigurationChange change, Configuration current, Timestamp time) {
    return switch (change) {
      case Approval approval ->
          approval.proposal().number() == approved + 1
              && isFresh(
                  approval.issued(),
                  Optional.ofNullable(pending.get(approval.member())).map(Pending::issued),
                  time);
      case Rekey rekey ->
          isDue(rekey, current, time)
              && activity.unconfirmed(rekey.server(), current, time).isEmpty();
      case ProvenConfiguration proven -> proven.configuration().number() == current.number() + 1;
    };
  }

  /// Whether a key change waits at most for its server's shards.
  public boolean isDue(Rekey rekey, Configuration current, Timestamp time) {
    return isFresh(
            rekey.issued(),
            Optional.ofNullable(keyChanges.get(rekey.server())).map(KeyChange::issued),
            time)
        && current.memberOf(rekey.server()).filter(member -> mayRekey(member, time)).isPresent();
  }

  /// Whether `issued` is after the previous change and not too far in the future, where it would
  /// block all later changes.
  private static boolean isFresh(Timestamp issued, Optional<Timestamp> last, Timestamp time) {
    return last.stream().allMatch(issued::isAfter)
        && !issued.isAfter(time.plusMillis(Limits.AHEAD_MILLIS_MAX));
  }

  private boolean mayRekey(Member member, Timestamp time) {
    return member.servers().stream()
        .flatMap(server -> Stream.ofNullable(keyChanges.get(server.id())))
        .noneMatch(last -> time.isBefore(last.logged.plusMillis(REKEY_GAP_MILLIS)));
  }

  /// Records an accepted change, and returns the configuration that it puts in force.
  Optional<Configuration> execute(
      ConfigurationChange change, Configuration current, Timestamp time) {
    return switch (change) {
      case Approval approval -> count(approval, current);
      case Rekey rekey -> {
        keyChanges.put(rekey.server(), new KeyChange(rekey.issued(), time));
        activity.configurationChanged();
        yield Optional.of(rekey.applyTo(current));
      }
      case ProvenConfiguration proven -> Optional.of(proven.configuration());
    };
  }

  private Optional<Configuration> count(Approval approval, Configuration current) {
    Hash proposal = approval.proposal().hash();
    pending.put(approval.member(), new Pending(proposal, approval.issued()));
    long votes = pending.values().stream().filter(vote -> vote.proposal.equals(proposal)).count();
    if (votes < current.quorum()
        || ConfigurationProposals.changesNothing(current, approval.proposal())) {
      return Optional.empty();
    }
    pending.clear();
    activity.configurationChanged();
    approved = current.number() + 1;
    highestFormerNumber = highestNumber(current);
    return Optional.of(ConfigurationProposals.enact(current, approval.proposal()));
  }

  static ReconfigurationState read(Decoder in, Configuration current) {
    var governance = new ReconfigurationState();
    governance.approved = in.i32();
    governance.highestFormerNumber = in.u8();
    for (int left = in.i32(); left > 0; left--) {
      governance.pending.put(in.u8(), new Pending(Hash.read(in), in.timestamp()));
    }
    for (int left = in.i32(); left > 0; left--) {
      governance.keyChanges.put(
          new NodeId(in.u63()), new KeyChange(in.timestamp(), in.timestamp()));
    }
    if (current.guardsKeyChanges()) {
      governance.activity = ShardActivity.read(in);
    }
    return governance;
  }

  void write(Encoder out, Configuration current) {
    out.i32(approved).u8(highestFormerNumber).i32(pending.size());
    pending.forEach((member, vote) -> out.u8(member).hash(vote.proposal).timestamp(vote.issued));
    out.i32(keyChanges.size());
    keyChanges.forEach(
        (server, last) -> out.i64(server.number()).timestamp(last.issued).timestamp(last.logged));
    if (current.guardsKeyChanges()) {
      activity.write(out);
    }
  }
}
