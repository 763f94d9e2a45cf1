package meridian.federation.sending;

import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import meridian.entry.Decision;
import meridian.federation.entry.Announcement;
import meridian.federation.entry.Arrival;
import meridian.federation.entry.PeerConfiguration;
import meridian.federation.entry.PeerSubmission;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.PeerFederation;
import meridian.federation.membership.Roster;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.PeerKeys;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.state.ReadTimestampFloors;
import meridian.validation.LogTail;
import meridian.validation.VoteTimestamps;

/// Decides whether an authentic submission of a peer may follow a block, and what it changes.
public record ArrivalRules(Configuration configuration, Channels channels, Timestamp time) {
  /// Lets a peer without quota still change its keys, and have its batches acknowledged again.
  static final long RESERVE_BYTES = 16L * 1024 * 1024;

  /// Whether a block may include the submission now.
  public boolean accepts(PeerSubmission submission) {
    Optional<Channel> channel =
        configuration
            .peers()
            .named(submission.peer())
            .filter(peer -> peer.id().equals(submission.source()))
            .flatMap(channels::of)
            .filter(known -> known.peer().signers().equals(submission.signers()));
    return channel.isPresent()
        && switch (submission) {
          case PeerConfiguration _ -> isWithin(RESERVE_BYTES, channel.get());
          case Arrival arrival -> accepts(arrival, channel.get());
        };
  }

  private boolean accepts(Arrival arrival, Channel channel) {
    Announcement announced = arrival.announcement();
    return announced.round() > channel.heard().round()
        && !channel.awaitsLocks(time)
        // Otherwise a faulty leader could use up each round without its messages.
        && arrival.messages().isEmpty() != takesBatch(announced, channel)
        && arrival.acknowledged().equals(acknowledgedBy(announced, channel))
        // This federation's own members have paid for what an acknowledgement deletes.
        && (!arrival.acknowledged().isEmpty()
            || isWithin(continuesInbox(announced, channel) ? 0 : RESERVE_BYTES, channel));
  }

  private boolean takesBatch(Announcement announced, Channel channel) {
    return continuesInbox(announced, channel) && isWithin(0, channel);
  }

  /// Whether the announced batch is the next one of the inbox (rule Z26).
  private static boolean continuesInbox(Announcement announced, Channel channel) {
    return announced.count() > 0 && announced.first() == channel.heard().received() + 1;
  }

  private static List<Key> acknowledgedBy(Announcement announced, Channel channel) {
    Outbox outbox = channel.outbox();
    return announced.received() == outbox.acknowledged() + outbox.batchSize()
        ? outbox.batch()
        : List.of();
  }

  /// Whether the peer has not used its quota, and this much more (rule Z28).
  private boolean isWithin(long extraBytes, Channel channel) {
    return configuration
        .peers()
        .named(channel.peer().cluster())
        .flatMap(PeerFederation::quota)
        .filter(quota -> channel.usedBytes(time) - extraBytes >= quota)
        .isEmpty();
  }

  /// Returns an arrival that has its whole batch in the form that a block could include now.
  public Arrival fitted(Arrival whole) {
    Channel channel = channelOf(whole);
    return new Arrival(
        whole.source(),
        whole.signers(),
        whole.proven(),
        takesBatch(whole.announcement(), channel) ? whole.messages() : List.of(),
        acknowledgedBy(whole.announcement(), channel));
  }

  /// Returns the verdict on an accepted arrival; empty if it writes nothing.
  ///
  /// A prepared transaction may commit at any later timestamp, so what it has read must not change
  /// before its decision, and it must not delete a message that arrives after its vote (rule Z27).
  public Optional<Decision> verdict(Arrival arrival, LogTail tail, ReadTimestampFloors floors) {
    if (arrival.messages().isEmpty() && arrival.acknowledged().isEmpty()) {
      return Optional.empty();
    }
    Channel channel = channelOf(arrival);
    Optional<TxnPart> holder =
        tail.locks().inOrderOfAge().stream().filter(channel.obstaclesToNextArrival()).findFirst();
    if (holder.isPresent()) {
      Key keys = PeerKeys.of(arrival.peer()).start();
      return Optional.of(new Decision.Abort(AbortReason.heldBy(keys, holder.get().txn())));
    }
    // Snapshots and watches follow timestamps, so those must rise with the messages' numbers.
    Timestamp above = channel.heard().written();
    return Optional.of(
        new Decision.Commit(VoteTimestamps.of(partOf(arrival, 0), above, floors, tail)));
  }

  /// Returns an arrival's writes as a transaction, whose id belongs to no member.
  ///
  /// @param slot makes the id unique
  public TxnPart partOf(Arrival arrival, long slot) {
    ShardId shard = Roster.of(configuration).shardOf(arrival.peer());
    return TxnPart.of(
        new TxnId(time, 0, slot, 0),
        shard,
        time,
        time,
        NodeId.NONE,
        List.of(shard),
        List.of(),
        arrival.writes());
  }

  /// Changes the channel for an accepted submission with its verdict.
  ///
  /// @param bytes what the submission adds to the chain
  /// @param chargeMember charges bytes to the member with the given number
  public void execute(
      PeerSubmission submission,
      Optional<Decision> verdict,
      long bytes,
      ObjLongConsumer<Integer> chargeMember) {
    Channel channel = channelOf(submission);
    if (verdict.orElse(null) instanceof Decision.Abort) {
      channel.obstructed(time);
      return;
    }
    long ownBytes = submission instanceof Arrival arrival ? acknowledgingBytes(arrival, bytes) : 0;
    if (ownBytes > 0) {
      List<Integer> senders = channel.outbox().batchSenders();
      senders.forEach(
          member -> chargeMember.accept(member, Math.ceilDiv(ownBytes, senders.size())));
    }
    channel.charge(bytes - ownBytes, time);
    switch (submission) {
      case PeerConfiguration change -> channel.follow(Roster.of(change.next().configuration()));
      case Arrival arrival ->
          channel.arrived(arrival, verdict.map(commit -> ((Decision.Commit) commit).ts()));
    }
  }

  /// Returns the part of an arrival that this federation's own messages have caused. If the peer
  /// paid for it, one member could spend the peer's quota by sending (rule Z28).
  private static long acknowledgingBytes(Arrival arrival, long bytes) {
    if (arrival.acknowledged().isEmpty()) {
      return 0;
    }
    return arrival.messages().isEmpty()
        ? bytes
        : arrival.acknowledged().stream().mapToLong(name -> Integer.BYTES + name.size()).sum();
  }

  private Channel channelOf(PeerSubmission submission) {
    return configuration.peers().named(submission.peer()).flatMap(channels::of).orElseThrow();
  }
}
