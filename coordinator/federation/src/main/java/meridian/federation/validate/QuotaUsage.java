package meridian.federation.validate;

import java.util.SortedMap;
import java.util.TreeMap;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Timestamp;

/// The bytes that each member has added to a shard on one day of the chain's time, in UTC (rule
/// J10).
///
/// A quota does not refill gradually: a request would keep changing its eligibility, and followers
/// could blame the leader for omitting it.
public final class QuotaUsage {
  private static final long DAY_MILLIS = 24 * 3_600_000L;

  private final SortedMap<Integer, Long> bytesByMember = new TreeMap<>();
  private long day;

  QuotaUsage copy() {
    var copy = new QuotaUsage();
    copy.bytesByMember.putAll(bytesByMember);
    copy.day = day;
    return copy;
  }

  public void charge(int member, long bytes, Timestamp time) {
    if (day != dayOf(time)) {
      day = dayOf(time);
      bytesByMember.clear();
    }
    bytesByMember.merge(member, bytes, Long::sum);
  }

  public long bytesOf(int member, Timestamp time) {
    return day == dayOf(time) ? bytesByMember.getOrDefault(member, 0L) : 0;
  }

  private static long dayOf(Timestamp time) {
    return time.millis() / DAY_MILLIS;
  }

  static QuotaUsage read(Decoder in) {
    var usage = new QuotaUsage();
    usage.day = in.u63();
    for (int left = in.i32(); left > 0; left--) {
      usage.bytesByMember.put(in.u8(), in.u63());
    }
    return usage;
  }

  void write(Encoder out) {
    out.i64(day).i32(bytesByMember.size());
    bytesByMember.forEach((member, bytes) -> out.u8(member).i64(bytes));
  }
}
