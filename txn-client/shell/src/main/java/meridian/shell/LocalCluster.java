package meridian.shell;

import java.nio.file.Path;
import java.util.Optional;
import java.util.ServiceLoader;
import meridian.exit.ExitCode;

/// A cluster that runs in this process, for as long as it is open.
public interface LocalCluster extends AutoCloseable {
  /// Where its coordinators listen: `host:port,host:port`.
  String endpoints();

  /// What can be done to it.
  ClusterCommands commands();

  @Override
  void close();

  /// Who can start one. A client alone cannot: the servers have to be there as well.
  interface Starter {
    /// Starts three regions, and returns when they answer.
    ///
    /// @param data where its files are and stay; otherwise they go with it
    /// @param isWide whether messages between regions take as long as they do in the world
    /// @param isAlone whether nobody else is to find it: it takes any ports, and not those where
    ///   people look for their own cluster
    /// @throws ShellError if that does not work
    LocalCluster start(Optional<Path> data, boolean isWide, boolean isAlone);
  }

  /// Starts one; see [Starter#start].
  ///
  /// @throws ShellError if that does not work
  static LocalCluster start(Optional<Path> data, boolean isWide, boolean isAlone) {
    return ServiceLoader.load(Starter.class)
        .findFirst()
        .orElseThrow(
            () ->
                new ShellError(
                    ExitCode.UNAVAILABLE, "there are no servers here to start: use --connect"))
        .start(data, isWide, isAlone);
  }
}
