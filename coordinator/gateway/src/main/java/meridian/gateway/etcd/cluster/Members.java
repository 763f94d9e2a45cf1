package meridian.gateway.etcd.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.meridian.etcd.Member;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.model.EtcdSpace;
import meridian.model.KeyRange;
import meridian.txn.ClientMessage.EtcdRequest;
import meridian.txn.Entry;

/// The gateways that serve etcd's API. Each renews a row of its own, which expires soon after it
/// stops. Thread-safe.
public final class Members {
  private static final int LISTED_MAX = 1_000;

  /// A member's row: a byte that says whether its alarm is raised, and the member.
  private record Listed(Member member, boolean hasAlarm) {
    static Listed decode(byte[] row) throws InvalidProtocolBufferException {
      return new Listed(Member.parser().parseFrom(row, 1, row.length - 1), row[0] != 0);
    }

    byte[] encode() {
      return ByteString.copyFrom(new byte[] {(byte) (hasAlarm ? 1 : 0)})
          .concat(member.toByteString())
          .toByteArray();
    }
  }

  private final SpaceAlarm alarm;
  private volatile Member own = Member.getDefaultInstance();
  private volatile List<Listed> known = List.of();
  private volatile boolean isClosed;

  public Members(SpaceAlarm alarm) {
    this.alarm = alarm;
  }

  /// Names this gateway after the URL at which clients reach it. Its id survives restarts.
  public void advertise(String url) {
    long hash =
        UUID.nameUUIDFromBytes(url.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    own =
        Member.newBuilder()
            .setID(hash & Long.MAX_VALUE)
            .setName(url.substring(url.indexOf("//") + 2))
            .addPeerURLs(url)
            .addClientURLs(url)
            .build();
  }

  /// Why the cluster has refused all requests at the last renewal, if it has.
  public Optional<String> whyClosed() {
    return isClosed ? Optional.of(EtcdSpace.IS_CLOSED) : Optional.empty();
  }

  public long ownId() {
    return own.getID();
  }

  /// Also keeps the lease clock running (rule X38), and has the server retain the history.
  ///
  /// @return the number of members
  public int renew(Database database) {
    var announcement = EtcdRequest.of(EtcdRequest.Action.ANNOUNCE, ownId());
    isClosed = database.send(announcement.withData(ownRow().encode())).revision() == 0;
    refresh(database);
    return known.size();
  }

  void refresh(Database database) {
    List<Listed> found = new ArrayList<>();
    for (Entry row : database.scan(KeyRange.prefix(EtcdSpace.MEMBERS)).limit(LISTED_MAX).list()) {
      try {
        if (row.value().size() > 0) {
          found.add(Listed.decode(row.value().unsafeBytes()));
        }
      } catch (InvalidProtocolBufferException foreign) {
        // No gateway has written this row.
      }
    }
    known = found;
  }

  /// Returns this gateway, and the others as of the last refresh.
  List<Member> list() {
    return all().map(Listed::member).toList();
  }

  /// Returns those of [#list] whose [SpaceAlarm] is raised.
  List<Member> alarmed() {
    return all().filter(Listed::hasAlarm).map(Listed::member).toList();
  }

  /// Ends a member's alarm if it is this gateway's, and returns whether it was raised.
  boolean disarm(long id) {
    boolean disarms = id == ownId() && alarm.isRaised();
    if (disarms) {
      alarm.disarm();
    }
    return disarms;
  }

  private Listed ownRow() {
    return new Listed(own, alarm.isRaised());
  }

  private Stream<Listed> all() {
    return Stream.concat(
            known.stream().filter(other -> other.member().getID() != ownId()), Stream.of(ownRow()))
        .sorted(Comparator.comparingLong(listed -> listed.member().getID()));
  }
}
