package meridian.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Internal: the keys that belong to Meridian itself. Applications can read them, but no key-value
/// interface writes them, and range deletions leave them out.
public enum ReservedKeys {
  /// A right to a table covers its keys. Writing them directly would bypass its constraints and
  /// indexes.
  SQL(SqlSpace.KEYS, "SQL tables: change them with SQL"),

  /// A write that bypassed the gateway would have no revision of its own (rule K20).
  ETCD(KeyRange.prefix(EtcdSpace.ROOT), "etcd's API: change them through that"),

  /// If a lease's rows were deleted, its keys would never expire.
  LEASES(KeyRange.prefix(LeaseSpace.ROOT), "leases: revoke a lease to end it"),

  /// If a stored result were deleted, a retry of its request would run again.
  RECEIPTS(
      KeyRange.prefix(UserSpace.RECEIPTS.root()),
      "the results of idempotent requests: let them expire");

  private static final List<ReservedKeys> ALL = List.of(values());

  /// The keys that not even Meridian's own range deletions affect (rule X15).
  private static final List<ReservedKeys> NEVER_IN_RANGES = List.of(LEASES, RECEIPTS);

  @SuppressWarnings("ImmutableEnumChecker") // keys are immutable
  private final KeyRange keys;

  private final String purpose;

  ReservedKeys(KeyRange keys, String purpose) {
    this.keys = keys;
    this.purpose = purpose;
  }

  /// Returns the reservation that covers a key, if any.
  public static Optional<ReservedKeys> of(Key key) {
    for (ReservedKeys reserved : ALL) {
      if (reserved.keys.contains(key)) {
        return Optional.of(reserved);
      }
    }
    return Optional.empty();
  }

  /// Returns an error if an application may not write the key.
  public static Optional<String> complaintAboutWriting(Key key) {
    return of(key).map(reserved -> reserved.complaint(key));
  }

  /// Returns the parts of a range that are not reserved, in key order.
  public static List<KeyRange> outside(KeyRange range) {
    return without(ALL, range);
  }

  /// Returns the parts of a range that Meridian itself may delete, as SQL does to drop a table.
  public static List<KeyRange> deletable(KeyRange range) {
    return without(NEVER_IN_RANGES, range);
  }

  /// Returns an error if a range has keys that are not [#deletable].
  public static Optional<Complaint> complaintAboutDeleting(KeyRange range) {
    return NEVER_IN_RANGES.stream()
        .map(reserved -> reserved.keys)
        .filter(range::overlaps)
        .findFirst()
        .map(
            keys ->
                Complaint.invalid(
                    "the prefix %s is reserved: delete a range outside it"
                        .formatted(keys.start())));
  }

  /// Explains why an application may not write one of these keys.
  public String complaint(Key key) {
    return "the key " + key + " is reserved for " + purpose + ", or use another key";
  }

  private static List<KeyRange> without(List<ReservedKeys> holes, KeyRange range) {
    List<KeyRange> parts = new ArrayList<>();
    Key start = Key.EMPTY.next(); // skip the empty key, which is invalid in an outcome token
    for (ReservedKeys hole : holes) {
      parts.add(KeyRange.of(start, hole.keys.start()));
      start = hole.keys.end().orElseThrow();
    }
    parts.add(KeyRange.from(start));
    return parts.stream().map(range::intersect).filter(part -> !part.isEmpty()).toList();
  }
}
