package meridian.gateway.etcd.kv;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.Compare;
import dev.meridian.etcd.KeyValue;
import meridian.model.KeyRange;

/// Tests the comparisons of a transaction.
final class Comparisons {
  private Comparisons() {}

  /// Whether a comparison holds for every key of its range. If there is none, all numbers count as
  /// 0, and a comparison of values fails.
  static boolean holds(Compare compare, Rows rows) {
    KeyRange range = KeyRanges.of(compare.getKey(), compare.getRangeEnd());
    var seen =
        new Object() {
          boolean hasKeys;
          boolean holds = true;
        };
    rows.scan(
        range,
        0,
        false,
        row -> {
          seen.hasKeys = true;
          seen.holds = holds(compare, KeyValues.of(row));
          return seen.holds;
        });
    return seen.hasKeys
        ? seen.holds
        : compare.getTarget() != Compare.CompareTarget.VALUE
            && holds(compare, KeyValue.getDefaultInstance());
  }

  /// Unknown constants have the effect that they have in etcd.
  private static boolean holds(Compare compare, KeyValue kv) {
    int order =
        switch (compare.getTarget()) {
          case VERSION -> Long.compare(kv.getVersion(), compare.getVersion());
          case CREATE -> Long.compare(kv.getCreateRevision(), compare.getCreateRevision());
          case MOD -> Long.compare(kv.getModRevision(), compare.getModRevision());
          case LEASE -> Long.compare(kv.getLease(), compare.getLease());
          case VALUE ->
              ByteString.unsignedLexicographicalComparator()
                  .compare(kv.getValue(), compare.getValue());
          case UNRECOGNIZED -> 0;
        };
    return switch (compare.getResult()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case UNRECOGNIZED -> true;
    };
  }
}
