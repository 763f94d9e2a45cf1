package meridian.config;

import java.util.List;
import java.util.Locale;
import meridian.directory.MapText;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.storage.tables.ShardSizeScanner;

/// Formats a shard's key range, migration and size for display.
public final class ShardDescriptions {
  private static final List<String> UNITS = List.of("B", "KB", "MB", "GB", "TB");
  private static final double THOUSAND = 1_000;

  private ShardDescriptions() {}

  /// Describes a shard's key range.
  public static String keys(KeyRange range) {
    return MapText.keys(range);
  }

  /// Describes which keys a migration moves, and to which shard.
  public static String migration(Migrations.Plan plan) {
    return MapText.migration(plan);
  }

  /// Formats the approximate size of a shard's keys and values.
  public static String amount(ShardSizeScanner.Amount amount) {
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
