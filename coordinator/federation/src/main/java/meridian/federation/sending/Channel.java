package meridian.federation.sending;

import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.federation.entry.Announcement;
import meridian.federation.entry.Arrival;
import meridian.federation.entry.PeerMessage;
import meridian.federation.membership.PeerFederation;
import meridian.federation.membership.Roster;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.PeerKeys;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.storage.Version;

/// A shard's state for one peer federation. It outlives the peer's removal, so that no message is
/// lost or repeated if the peer returns (rule Z29).
public final class Channel {
  private static final long REPEAT_MILLIS = 2_000;
  private static final long LOCK_WAIT_MILLIS = 250;

  /// Both waits double this often.
  private static final int DOUBLINGS_MAX = 4;

  /// How long new locks are refused for an arrival that nobody submits again.
  private static final long BAR_MILLIS = 30_000;

  private static final long DAY_MILLIS = 24 * 3_600_000L;

  /// The last announcement to the peer.
  ///
  /// @param repeats how many announcements the peer has left unanswered before it
  public record Round(long number, long height, Timestamp time, int repeats) {}

  /// What the peer's announcements have brought.
  ///
  /// @param received the number of the last message in the inbox
  /// @param followed the newest configuration of this federation that the peer has verified
  /// @param written the timestamp of the last write to the peer's keys
  public record Heard(long round, long received, int followed, Timestamp written) {}

  /// The arrivals that locks have held up since the last one that took effect.
  private record Obstruction(int count, Timestamp retryAt) {
    static final Obstruction NONE = new Obstruction(0, Timestamp.ZERO);
  }

  private record Usage(long day, long bytes) {}

  private final Outbox outbox;
  private Hash id;
  private Roster peer;
  private Round round = new Round(0, 0, Timestamp.ZERO, 0);
  private Heard heard = new Heard(0, 0, 0, Timestamp.ZERO);
  private Obstruction obstruction = Obstruction.NONE;
  private Usage usage = new Usage(0, 0);
  private boolean owesReply;

  Channel(Hash id, Roster peer, Outbox outbox) {
    this.id = id;
    this.peer = peer;
    this.outbox = outbox;
  }

  Channel copy() {
    var copy = new Channel(id, peer, outbox.copy());
    copy.round = round;
    copy.heard = heard;
    copy.obstruction = obstruction;
    copy.usage = usage;
    copy.owesReply = owesReply;
    return copy;
  }

  /// The hash of the peer's first configuration.
  public Hash id() {
    return id;
  }

  /// Whether the peer has proven that it exists. The channel is then its own for good (rule Z29).
  public boolean isBound() {
    return heard.round > 0;
  }

  /// Follows what the members have agreed on for this peer's name: a later configuration (rule
  /// Z25), or another federation in place of one that has never answered (rule Z34).
  void adopt(PeerFederation agreed) {
    if (id.equals(agreed.id()) ? agreed.trusted().number() > peer.number() : !isBound()) {
      id = agreed.id();
      follow(agreed.trusted());
    }
  }

  /// The peer's newest configuration in this chain.
  public Roster peer() {
    return peer;
  }

  public Outbox outbox() {
    return outbox;
  }

  public Round round() {
    return round;
  }

  public Heard heard() {
    return heard;
  }

  /// Returns the bytes that the peer has added to the chain on the day of `time`.
  public long usedBytes(Timestamp time) {
    return usage.day == time.millis() / DAY_MILLIS ? usage.bytes : 0;
  }

  void charge(long bytes, Timestamp time) {
    usage = new Usage(time.millis() / DAY_MILLIS, usedBytes(time) + bytes);
  }

  /// Returns the announced messages.
  ///
  /// @param values the shard's newest values, as of the same block as this channel
  public List<PeerMessage> batch(Function<Key, Optional<Version>> values) {
    return messages(outbox.batch(), values);
  }

  private List<PeerMessage> messages(List<Key> names, Function<Key, Optional<Version>> values) {
    return names.stream().map(name -> message(name, values)).toList();
  }

  private PeerMessage message(Key name, Function<Key, Optional<Version>> values) {
    Key key = PeerKeys.outgoing(peer.cluster(), name);
    return new PeerMessage(name, values.apply(key).flatMap(Version::value).orElseThrow());
  }

  /// Returns the announcement that ends a block, if one is due (rule Z22).
  Optional<Announcement> dueAnnouncement(
      Hash destination,
      int configuration,
      Timestamp time,
      Function<Key, Optional<Version>> values) {
    int count = outbox.nextBatchSize(name -> message(name, values).sizeBytes());
    boolean isNew = count > outbox.batchSize();
    boolean wantsReply = count > 0 || heard.followed < configuration;
    boolean isOverdue =
        wantsReply && !time.isBefore(round.time.plusMillis(doubled(REPEAT_MILLIS, round.repeats)));
    if (!isNew && !owesReply && !isOverdue) {
      return Optional.empty();
    }
    return Optional.of(
        new Announcement(
            destination,
            round.number + 1,
            outbox.acknowledged() + 1,
            count,
            PeerMessage.digest(messages(outbox.first(count), values)),
            heard.received,
            peer.number(),
            wantsReply));
  }

  /// Records an announcement. It reads no message, so a damaged replica can follow (rule D18).
  void announced(Announcement announcement, long height, Timestamp time) {
    boolean isRepeated = announcement.count() == outbox.batchSize() && !owesReply;
    int repeats = isRepeated ? Math.min(round.repeats + 1, DOUBLINGS_MAX) : 0;
    round = new Round(announcement.round(), height, time, repeats);
    outbox.announced(announcement.count());
    owesReply = false;
  }

  private static long doubled(long millis, int times) {
    return millis << Math.min(times, DOUBLINGS_MAX);
  }

  void follow(Roster next) {
    peer = next;
    owesReply = true;
  }

  /// @param written the timestamp of the arrival's writes, if it has any
  void arrived(Arrival arrival, Optional<Timestamp> written) {
    Announcement announced = arrival.announcement();
    heard =
        new Heard(
            announced.round(),
            heard.received + arrival.messages().size(),
            announced.followed(),
            written.orElse(heard.written));
    if (!arrival.acknowledged().isEmpty()) {
      outbox.endBatch();
    }
    owesReply |= announced.wantsReply();
    round = new Round(round.number, round.height, round.time, 0);
    obstruction = Obstruction.NONE;
  }

  void obstructed(Timestamp time) {
    obstruction =
        new Obstruction(
            obstruction.count + 1, time.plusMillis(doubled(LOCK_WAIT_MILLIS, obstruction.count)));
  }

  /// Whether an arrival must give the locks in its way more time to end.
  boolean awaitsLocks(Timestamp time) {
    return time.isBefore(obstruction.retryAt);
  }

  /// Whether an arrival waits, so that no new lock may get in its way (rule Z27).
  boolean barsLocks(Timestamp time) {
    return obstruction.count > 0 && time.isBefore(obstruction.retryAt.plusMillis(BAR_MILLIS));
  }

  /// Returns a test for the parts that lock a key which the next arrival may write.
  Predicate<TxnPart> obstaclesToNextArrival() {
    KeyRange inbox = PeerKeys.incomingAfter(peer.cluster(), heard.received);
    NavigableSet<Key> announced = new TreeSet<>();
    outbox.batch().forEach(name -> announced.add(PeerKeys.outgoing(peer.cluster(), name)));
    return part ->
        part.keys()
            .anyMatch(
                range ->
                    range.overlaps(inbox)
                        || Stream.ofNullable(announced.ceiling(range.start()))
                            .anyMatch(range::contains));
  }

  static Channel read(Decoder in) {
    var channel = new Channel(Hash.read(in), Roster.read(in), Outbox.read(in));
    channel.round = new Round(in.u63(), in.u63(), in.timestamp(), in.i32());
    channel.heard = new Heard(in.u63(), in.u63(), in.i32(), in.timestamp());
    channel.obstruction = new Obstruction(in.i32(), in.timestamp());
    channel.usage = new Usage(in.u63(), in.u63());
    channel.owesReply = in.flag();
    return channel;
  }

  void write(Encoder out) {
    peer.write(out.hash(id));
    outbox.write(out);
    out.i64(round.number).i64(round.height).timestamp(round.time).i32(round.repeats);
    out.i64(heard.round).i64(heard.received).i32(heard.followed).timestamp(heard.written);
    out.i32(obstruction.count).timestamp(obstruction.retryAt);
    out.i64(usage.day).i64(usage.bytes).flag(owesReply);
  }
}
