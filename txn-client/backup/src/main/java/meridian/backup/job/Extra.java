package meridian.backup.job;

import java.util.Locale;
import meridian.txn.MetadataRow;

/// What a restore brings besides keys or rows, unless `--without` names it.
public enum Extra {
  USERS,
  POLICIES,
  SETTINGS,
  PROCEDURES,
  TRIGGERS,
  FOREIGN_KEYS;

  /// Returns the kind to which a row of a backup's metadata belongs. A kind of a later release
  /// counts as a setting.
  public static Extra of(MetadataRow row) {
    return switch (row.kind()) {
      case MetadataRow.USERS -> USERS;
      case MetadataRow.PROCEDURES -> PROCEDURES;
      default -> row.name().startsWith("policy ") ? POLICIES : SETTINGS;
    };
  }

  /// Whether keys must not be written before this is in place.
  public boolean protectsKeys() {
    return this == USERS || this == POLICIES;
  }

  /// The name on the command line.
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
