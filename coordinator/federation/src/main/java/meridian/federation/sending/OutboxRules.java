package meridian.federation.sending;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import meridian.federation.entry.Announcement;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.PeerFederation;
import meridian.federation.membership.Peers;
import meridian.model.AbortReason;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.PeerKeys;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.storage.Version;
import meridian.validation.LogTail;
import meridian.wire.BadMessage;
import meridian.wire.ProgramCodec;

/// Decides which transactions may write messages, and gives those messages their places.
public record OutboxRules(Configuration configuration, Channels channels, Timestamp time) {
  /// The most messages that wait in a shard, divided equally among the peers and members.
  static final int BACKLOG_MAX = 16_384;

  /// Returns why no right allows a write to one of the [PeerKeys] (rule Z20). It needs no state.
  public static Optional<String> complaintAbout(Write write, Peers peers) {
    Optional<String> peer = PeerKeys.peerOf(write.key());
    if (write instanceof Write.Delete && peer.filter(peers.ids()::containsKey).isEmpty()) {
      return Optional
          .empty(); // Earlier rules allowed any key, and it must be possible to clear those.
    }
    if (write instanceof Write.Delete && PeerKeys.isIncoming(write.key())) {
      return Optional.empty();
    }
    Optional<Key> name = PeerKeys.outgoingName(write.key());
    if (name.isEmpty()) {
      return Optional.of(
          "it is reserved for messages from peers, which can only be read and deleted");
    }
    if (peer.flatMap(peers::named).isEmpty()) {
      return Optional.of(
          "the federation has no peer '%s': approve a cluster file that names it"
              .formatted(peer.filter(text -> text.length() <= PeerKeys.NAME_BYTES_MAX).orElse("")));
    }
    if (name.get().isEmpty() || name.get().size() > PeerKeys.NAME_BYTES_MAX) {
      return Optional.of("a message's name must have 1 to " + PeerKeys.NAME_BYTES_MAX + " bytes");
    }
    return write instanceof Write.Put || write instanceof Write.Computed
        ? Optional.empty()
        : Optional.of("a message can only be put, and leaves the outbox when it has arrived");
  }

  /// Returns why an admitted part gets a NO.
  ///
  /// @param work receives the number of keys that the check visits
  public Optional<AbortReason> refusal(TxnPart part, LogTail tail, LongConsumer work) {
    for (Channel channel : channels.all()) {
      Optional<AbortReason> refusal =
          refusalOfMessages(part, channel, tail).or(() -> refusalOfLocks(part, channel, work));
      if (refusal.isPresent()) {
        // Otherwise all programs of the batch would wait for the one that is refused.
        return part.programs().size() > 1 ? refusal.map(OutboxRules::dividingBatch) : refusal;
      }
    }
    return Optional.empty();
  }

  private Optional<AbortReason> refusalOfMessages(TxnPart part, Channel channel, LogTail tail) {
    List<Key> keys = messageKeys(part, channel);
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    String peer = channel.peer().cluster();
    if (configuration.peers().named(peer).flatMap(channels::of).isEmpty()) {
      return refused(
          AbortReason.Kind.INVALID,
          keys.getFirst(),
          "the name %s belongs to the federation %s: approve its original cluster file again"
              .formatted(peer, channel.id()));
    }
    int share = BACKLOG_MAX / configuration.members().size() / configuration.peers().ids().size();
    if (keys.size() > share) {
      return refused(
          AbortReason.Kind.INVALID,
          keys.getFirst(),
          "it has more than %d messages for %s: split it".formatted(share, peer));
    }
    if (keys.size() + channel.outbox().backlogOf(MemberTxnIds.memberOf(part.txn())) > share) {
      // After an overload error, coordinators would refuse all writes to the shard.
      return refused(
          AbortReason.Kind.LOCK_CONFLICT,
          keys.getFirst(),
          "at most %d messages of this member may wait for %s: see `meridian federation status`"
              .formatted(share, peer));
    }
    for (Key key : keys) {
      if (tail.latest(key).flatMap(Version::value).isPresent()) {
        return refused(
            AbortReason.Kind.LOCK_CONFLICT,
            key,
            "a message of this name has not arrived yet: retry later, or use another name");
      }
    }
    return sharedByPrograms(part, keys)
        .flatMap(key -> refused(AbortReason.Kind.INVALID, key, "two programs write one message"));
  }

  /// A batch stores only the last value of a key, so the earlier message would be lost.
  private static Optional<Key> sharedByPrograms(TxnPart part, List<Key> keys) {
    if (part.programs().size() < 2) {
      return Optional.empty();
    }
    Set<Key> messages = new TreeSet<>(keys);
    Set<Key> seen = new TreeSet<>();
    return part.programs().stream()
        .flatMap(program -> writtenBy(program).stream())
        .filter(key -> messages.contains(key) && !seen.add(key))
        .findFirst();
  }

  private static Collection<Key> writtenBy(BatchedProgram program) {
    try {
      return ProgramCodec.decode(program.code()).footprint().writes();
    } catch (BadMessage unreadable) {
      throw new IllegalStateException(
          program.txn() + " was admitted, but is unreadable", unreadable);
    }
  }

  private Optional<AbortReason> refusalOfLocks(TxnPart part, Channel channel, LongConsumer work) {
    KeyRange keys = PeerKeys.of(channel.peer().cluster());
    if (part.isOnlyParticipant()
        || !channel.barsLocks(time)
        || part.keys().noneMatch(keys::overlaps)) {
      return Optional.empty();
    }
    work.accept(channel.outbox().batchSize());
    return channel.obstaclesToNextArrival().test(part)
        ? refused(
            AbortReason.Kind.LOCK_CONFLICT,
            keys.start(),
            "messages of a peer wait for the keys that it locks: retry later")
        : Optional.empty();
  }

  private static Optional<AbortReason> refused(AbortReason.Kind kind, Key key, String detail) {
    return Optional.of(AbortReason.at(kind, key, detail));
  }

  /// After an abort of this kind, a coordinator sends each program of the batch alone.
  private static AbortReason dividingBatch(AbortReason reason) {
    return new AbortReason(
        AbortReason.Kind.INVALID, reason.key(), reason.holder(), reason.detail());
  }

  private static List<Key> messageKeys(TxnPart part, Channel channel) {
    Key outbox = PeerKeys.outgoing(channel.peer().cluster(), Key.EMPTY);
    return part.writes().stream().map(Write::key).filter(key -> key.startsWith(outbox)).toList();
  }

  /// Records a YES.
  public void voted(TxnPart part) {
    for (Channel channel : channels.all()) {
      List<Key> keys = messageKeys(part, channel);
      if (!keys.isEmpty()) {
        channel
            .outbox()
            .voted(
                part.txn(),
                keys.stream().flatMap(key -> PeerKeys.outgoingName(key).stream()).toList());
      }
    }
  }

  /// Records a commit or an abort that `tail` already has. A message's key was absent at the vote
  /// and locked since, so it has a value exactly if this transaction has written one. That needs no
  /// stored version, which may be damaged (rule D18).
  public void decided(TxnId txn, LogTail tail) {
    for (Channel channel : channels.all()) {
      String peer = channel.peer().cluster();
      channel
          .outbox()
          .decided(
              txn,
              name ->
                  tail.unapplied(PeerKeys.outgoing(peer, name))
                      .flatMap(Version::value)
                      .isPresent());
    }
  }

  /// Returns the announcements that must end a block.
  public List<Announcement> dueAnnouncements(LogTail tail) {
    List<Announcement> due = new ArrayList<>();
    for (PeerFederation peer : configuration.peers().current()) {
      channels
          .of(peer)
          .flatMap(
              one -> one.dueAnnouncement(peer.id(), configuration.number(), time, tail::latest))
          .ifPresent(due::add);
    }
    return due;
  }

  /// Records an announcement that ends a block.
  public void announced(Announcement announcement, long height) {
    configuration.peers().current().stream()
        .filter(peer -> peer.id().equals(announcement.destination()))
        .flatMap(peer -> channels.of(peer).stream())
        .forEach(channel -> channel.announced(announcement, height, time));
  }
}
