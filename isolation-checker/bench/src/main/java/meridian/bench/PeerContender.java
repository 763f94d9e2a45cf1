package meridian.bench;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.bench.load.Loop;
import meridian.bench.load.Plan;
import meridian.bench.load.Records;
import meridian.bench.load.Tally;

/// A cluster of another store, whose clients run in a process of their own.
record PeerContender(String name, Servers servers, PeerProcess clients, Records records)
    implements Contender {
  /// Starts the clients' process. Closes the servers if that fails.
  static Contender start(Peer peer, Servers servers, PeerBuild build, Settings settings)
      throws IOException {
    try {
      return new PeerContender(
          peer.name(), servers, PeerProcess.start(build, settings.data()), settings.records());
    } catch (IOException | RuntimeException failure) {
      servers.close();
      throw failure;
    }
  }

  @Override
  public Optional<Variant> variant() {
    return Optional.empty();
  }

  @Override
  public Optional<Access> access(Job job) {
    return Optional.empty();
  }

  @Override
  public void connect() throws CannotMeasure, IOException {
    clients.open(servers.endpoints(), records);
  }

  @Override
  public void disconnect() throws CannotMeasure, IOException {
    clients.disconnect();
  }

  @Override
  public List<ProcessHandle> processes() {
    return Stream.concat(servers.processes().stream(), Stream.of(clients.process())).toList();
  }

  @Override
  public void load(Plan plan) throws CannotMeasure, IOException {
    clients.load();
  }

  @Override
  public Tally run(Job job, Loop.Watcher watcher) throws CannotMeasure, IOException {
    return clients.run(job.plan(), watcher);
  }

  @Override
  public void verify(Plan plan) throws CannotMeasure, IOException {
    clients.check();
  }

  @Override
  public Usage usage() {
    return Usage.of(servers.processes(), clients.process());
  }

  @Override
  public void close() {
    clients.close();
    servers.close();
  }
}
