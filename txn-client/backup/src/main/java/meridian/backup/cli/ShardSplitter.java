package meridian.backup.cli;

import java.util.List;
import meridian.client.Address;
import meridian.model.KeyRange;
import picocli.CommandLine.Model.CommandSpec;

/// Splits a cluster's shards for `restore --shards`. It needs the admin API, which depends on this
/// module, so the command finds the implementation with `ServiceLoader`.
public interface ShardSplitter {
  /// Makes a shard begin in each gap: above its start, and not above its end. Safe to repeat.
  ///
  /// @param gaps bounded ranges in key order
  /// @param command receives progress reports
  /// @throws meridian.backup.BackupException if the cluster refuses a split
  void split(Address cluster, List<KeyRange> gaps, CommandSpec command);
}
