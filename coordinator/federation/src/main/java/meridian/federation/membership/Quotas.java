package meridian.federation.membership;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;

/// How many bytes members may add to each shard in a day (rule J10).
///
/// @param bytes by member name; other members are unlimited
public record Quotas(SortedMap<String, Long> bytes) {
  public static final Quotas NONE = new Quotas(new TreeMap<>());

  /// Precedes the quotas in an encoded configuration.
  static final int TAG = -40;

  private static final long BYTES_MIN = 4L << 10;
  private static final long BYTES_MAX = 1L << 50;

  public Quotas {
    bytes = Collections.unmodifiableSortedMap(new TreeMap<>(bytes));
    bytes.forEach(Quotas::check);
  }

  static void check(String owner, long quota) {
    CodecSupport.require(
        quota >= BYTES_MIN && quota <= BYTES_MAX,
        "the quota of " + owner + " must be from 4KiB to 1024TiB");
  }

  public Optional<Long> of(Member member) {
    return Optional.ofNullable(bytes.get(member.name()));
  }

  public boolean isEmpty() {
    return bytes.isEmpty();
  }

  static Quotas read(Decoder in) {
    SortedMap<String, Long> bytes = new TreeMap<>();
    for (int left = in.count(Configuration.MEMBERS_MAX); left > 0; left--) {
      String member = CodecSupport.readText(in);
      CodecSupport.require(
          bytes.tailMap(member).isEmpty(), "quotas are not in the order of their names");
      bytes.put(member, in.u63());
    }
    CodecSupport.require(!bytes.isEmpty(), "a list of quotas is empty");
    return new Quotas(bytes);
  }

  void write(Encoder out) {
    out.i32(bytes.size());
    bytes.forEach(
        (member, quota) -> {
          CodecSupport.writeText(member, out);
          out.i64(quota);
        });
  }
}
