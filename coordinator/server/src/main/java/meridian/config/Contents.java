package meridian.config;

import java.util.List;
import java.util.Locale;
import meridian.directory.MapText;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.storage.cells.StoredBytes;

/// Says what lies in a shard: which keys, and how much.
public final class Contents {
  private static final List<String> UNITS = List.of("B", "KB", "MB", "GB", "TB");
  private static final double THOUSAND = 1_000;

  private Contents() {}

  /// The keys of a shard.
  public static String keys(KeyRange range) {
    return MapText.keys(range);
  }

  /// Which keys go where.
  public static String migration(Migrations.Plan plan) {
    return MapText.migration(plan);
  }

  /// About how much they and their values take.
  public static String amount(StoredBytes.Amount amount) {
    double number = amount.bytes();
    int unit = 0;
    while (number >= THOUSAND && unit < UNITS.size() - 1) {
      number /= THOUSAND;
      unit++;
    }
    String format = unit == 0 ? "%.0f %s" : "%.1f %s";
    return (amount.isAll() ? "" : "over ")
        + String.format(Locale.ROOT, format, number, UNITS.get(unit));
  }
}
