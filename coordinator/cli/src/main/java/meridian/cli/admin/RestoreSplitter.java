package meridian.cli.admin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.admin.AdminException;
import meridian.admin.ClusterRequest;
import meridian.admin.MapView;
import meridian.admin.MigrationPlan;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.backup.BackupException;
import meridian.backup.cli.ShardSplitter;
import meridian.client.Address;
import meridian.client.Endpoint;
import meridian.config.MapFile;
import meridian.directory.MapJson;
import meridian.directory.MapText;
import meridian.directory.SplitPlanner;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.net.HostPort;
import meridian.storage.tables.SplitKeyFinder;
import meridian.tls.Certificates;
import meridian.tls.Credentials;
import picocli.CommandLine.Model.CommandSpec;

/// Splits shards through the admin API before a restore, while they have nothing to copy.
public final class RestoreSplitter implements ShardSplitter {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration SPLIT_TIMEOUT = Duration.ofMinutes(5);

  @Override
  public void split(Address cluster, List<KeyRange> gaps, CommandSpec command) {
    var patient = new PatientRequest(command, SPLIT_TIMEOUT);
    try (var admin = connect(cluster)) {
      // From the last to the first, so that the shard to split is usually among the oldest.
      for (KeyRange gap : gaps.reversed()) {
        byte[] key = SplitKeyFinder.between(gap.start(), gap.end().orElseThrow()).unsafeBytes();
        Key at =
            Key.wrap(Arrays.copyOf(key, Math.min(key.length, SplitPlanner.SPLIT_KEY_BYTES_MAX)));
        MigrationPlan plan = patient.send(() -> splitOwner(admin, at));
        MapView map = patient.send(() -> mapAfter(admin, plan));
        if (map.withdrawals().contains(plan.number())
            && !plan.planned().equals(MigrationPlan.NOTHING)) {
          throw new AdminException(ErrorReason.CONFLICT, "the split at " + at + " was cancelled");
        }
      }
    } catch (AdminException failure) {
      throw new BackupException(
          isAboutRights(failure) ? ExitCode.NO_PERMISSION : ExitCode.UNAVAILABLE,
          "cannot split the shards ("
              + failure.getMessage()
              + "): to restore without that, omit --shards");
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new BackupException(ExitCode.UNAVAILABLE, "interrupted");
    }
  }

  static AdminClient connect(Address cluster) throws InterruptedException {
    var certificates =
        Optional.of(cluster.tls())
            .filter(tls -> !tls.isNone())
            .map(tls -> Certificates.open(tls).current());
    return new AdminClient(server(cluster, certificates), certificates, cluster.login(), TIMEOUT);
  }

  /// Returns the first server that says it can serve, or else the first.
  private static HostPort server(Address cluster, Optional<Credentials> certificates)
      throws InterruptedException {
    for (Endpoint endpoint : cluster.endpoints()) {
      try (var probe =
          new AdminClient(endpoint.address(), certificates, cluster.login(), PROBE_TIMEOUT)) {
        if (probe.send(Routes.SERVING).whyCutOff().isEmpty()) {
          return endpoint.address();
        }
      } catch (AdminException unfit) {
        // The split reports the first server's error if no other serves.
      }
    }
    return cluster.endpoints().getFirst().address();
  }

  private static boolean isAboutRights(AdminException failure) {
    return failure.reason() == ErrorReason.PERMISSION_DENIED
        || failure.reason() == ErrorReason.UNAUTHENTICATED;
  }

  /// Offers the split to each shard, since the map shows their ranges only as abbreviated text. All
  /// but the key's owner refuse it.
  private static MigrationPlan splitOwner(AdminClient admin, Key at)
      throws AdminException, InterruptedException {
    List<String> refusals = new ArrayList<>();
    for (MapView.Shard shard : admin.send(Routes.MAP).shards()) {
      try {
        if (!MapFile.shard(shard.shard()).equals(ShardId.DIRECTORY)) {
          return admin.send(
              Routes.SPLIT, new ClusterRequest.Split(shard.shard(), MapJson.hex(at), false));
        }
      } catch (AdminException refused) {
        if (isAboutRights(refused)
            || refused.reason() == ErrorReason.UNAVAILABLE
            || refused.reason() == ErrorReason.OUTCOME_UNKNOWN) {
          throw refused;
        }
        refusals.add(String.valueOf(refused.getMessage()));
      }
    }
    throw new AdminException(ErrorReason.INVALID_ARGUMENT, String.join("; ", refusals));
  }

  private static MapView mapAfter(AdminClient admin, MigrationPlan plan)
      throws AdminException, InterruptedException {
    MapView map = admin.send(Routes.MAP);
    if (map.migrations() < plan.number()) {
      throw new AdminException(ErrorReason.UNAVAILABLE, MapText.readable(plan.planned()));
    }
    return map;
  }
}
