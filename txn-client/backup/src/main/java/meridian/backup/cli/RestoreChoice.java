package meridian.backup.cli;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import meridian.backup.BackupException;
import meridian.backup.job.Extra;
import meridian.exit.ExitCode;
import picocli.CommandLine.Option;

/// The options that choose what a restore brings besides keys or rows. The default is everything,
/// and only `--without` lets keys arrive without their users and policies.
final class RestoreChoice {
  @Option(
      names = "--without",
      paramLabel = "KIND",
      split = ",",
      description =
          "Leave these out: users, policies, settings, procedures, or all; for a --table also"
              + " triggers or foreign-keys. Without users, a new cluster is open to everybody.")
  private List<String> without = new ArrayList<>();

  @Option(
      names = "--no-keys",
      description = "Restore only users, policies, settings and procedures, and no keys.")
  private boolean skipsKeys;

  @Option(
      names = "--with",
      paramLabel = "KIND",
      split = ",",
      description =
          "With --no-keys, restore only these kinds of metadata: users, policies,"
              + " settings (which include policies), procedures, or all. Without --no-keys, it"
              + " only makes the restore fail if the backup has no metadata.")
  private List<String> with = new ArrayList<>();

  boolean skipsKeys() {
    return skipsKeys;
  }

  /// Whether the command makes no sense for a backup that has only keys.
  boolean requiresMetadata() {
    return skipsKeys || !with.isEmpty();
  }

  /// Returns the kinds to leave out.
  ///
  /// @throws BackupException if the options are invalid
  Set<Extra> omitted() {
    Set<Extra> omitted = kinds("--without", without);
    Set<Extra> wanted = kinds("--with", with);
    if (wanted.stream().anyMatch(omitted::contains)) {
      throw new BackupException(
          ExitCode.USAGE, "--with and --without name the same kind: omit --with");
    }
    if (skipsKeys && !wanted.isEmpty()) {
      Stream.of(Extra.values())
          .filter(kind -> !wanted.contains(kind))
          .filter(kind -> kind != Extra.POLICIES || !wanted.contains(Extra.SETTINGS))
          .forEach(omitted::add);
    }
    return omitted;
  }

  private static Set<Extra> kinds(String option, List<String> names) {
    Set<Extra> kinds = EnumSet.noneOf(Extra.class);
    for (String name : names) {
      List<Extra> named =
          Stream.of(Extra.values())
              .filter(kind -> name.equalsIgnoreCase("all") || name.equalsIgnoreCase(kind.label()))
              .toList();
      if (named.isEmpty()) {
        throw new BackupException(
            ExitCode.USAGE,
            "%s expects some of %s, or all, not '%s'"
                .formatted(option, Stream.of(Extra.values()).map(Extra::label).toList(), name));
      }
      kinds.addAll(named);
    }
    return kinds;
  }
}
