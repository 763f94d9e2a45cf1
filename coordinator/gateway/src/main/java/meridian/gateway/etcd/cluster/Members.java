package meridian.gateway.etcd.cluster;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.meridian.etcd.Member;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import meridian.client.Database;
import meridian.model.EtcdSpace;
import meridian.model.KeyRange;
import meridian.server.etcd.EtcdRequestHandler;
import meridian.txn.ClientMessage.EtcdRequest;
import meridian.txn.Entry;

/// The gateways that serve etcd's API. Each renews a row of its own, which expires soon after it
/// stops. Thread-safe.
public final class Members {
  public static final Duration RENEWAL_PERIOD = EtcdRequestHandler.MEMBER_LIFETIME.dividedBy(4);

  private static final int LISTED_MAX = 1_000;

  private volatile Member own = Member.getDefaultInstance();
  private volatile List<Member> known = List.of();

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

  public long ownId() {
    return own.getID();
  }

  /// Also has the server retain the history, for which the caller may lack the rights.
  public void renew(Database database) {
    var announcement = EtcdRequest.of(EtcdRequest.Action.ANNOUNCE, ownId());
    var _ = database.send(announcement.withData(own.toByteArray()));
    refresh(database);
  }

  void refresh(Database database) {
    List<Member> found = new ArrayList<>();
    for (Entry row : database.scan(KeyRange.prefix(EtcdSpace.MEMBERS)).limit(LISTED_MAX).list()) {
      try {
        found.add(Member.parseFrom(row.value().unsafeBytes()));
      } catch (InvalidProtocolBufferException foreign) {
        // No gateway has written this row.
      }
    }
    known = found;
  }

  /// Returns this gateway, and the others as of the last refresh.
  List<Member> list() {
    List<Member> all = new ArrayList<>(known);
    all.removeIf(member -> member.getID() == ownId());
    all.add(own);
    all.sort(Comparator.comparingLong(Member::getID));
    return all;
  }
}
