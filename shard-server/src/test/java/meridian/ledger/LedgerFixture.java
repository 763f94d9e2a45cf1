package meridian.ledger;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.LongStream;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.LogEntry;
import meridian.ledger.format.Block;
import meridian.ledger.format.Head;
import meridian.ledger.format.SignerHandover;
import meridian.ledger.format.TestChain;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.ChainRecorder;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.ShardMetadata;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;

/// Five servers with real ledgers, states and stores. Each entry is chosen at once.
final class LedgerFixture {
  static final ShardId SHARD = new ShardId(1);

  final SortedSet<NodeId> down = new TreeSet<>();
  Configuration configuration = Configuration.first(ids(1, 2, 3));
  boolean isDissolved;
  private final List<Server> servers = ids(1, 2, 3, 4, 5).stream().map(Server::new).toList();
  private Now now = new Now(0, 0);

  LedgerFixture() {
    log(new Command.StartChain(KeyRange.ALL));
    run(1);
  }

  static List<NodeId> ids(long... numbers) {
    return LongStream.of(numbers).mapToObj(NodeId::new).toList();
  }

  Server server(long number) {
    return servers.get((int) number - 1);
  }

  private Server leader() {
    return server(configuration.members().getFirst().number());
  }

  /// Members that are up apply a command.
  void log(Command command) {
    var entry = new LogEntry(leader().state.slot() + 1, Ballot.ZERO, command);
    for (Server server : servers) {
      if (configuration.isMember(server.id) && !down.contains(server.id)) {
        server.state.apply(entry);
        server.state.chain().orElseThrow().drainTo(server.chain()::append);
      }
    }
  }

  void record(String key) {
    log(
        new Command.Import(
            List.of(
                new Command.Import.Row(
                    Key.utf8(key), Timestamp.ofMillis(1), Optional.of(Value.EMPTY))),
            Timestamp.ZERO));
  }

  void seal(String key) {
    record(key);
    log(new Command.ClosedTimestamp(Timestamp.ofMillis(1)));
  }

  /// Changes the members, and transfers the leader's state to the others.
  void moveTo(long... members) {
    Server source = leader();
    configuration = configuration.next(ids(members));
    LongStream.of(members)
        .filter(n -> n != source.id.number())
        .forEach(n -> server(n).restore(source.state.tables()));
  }

  void run(int seconds) {
    for (int i = 0; i < 4 * seconds; i++) {
      now = new Now(now.monotonicMicros() + 250_000, 0);
      for (Server server : servers) {
        var out = new Effects();
        server.ledger.tick(now, out);
        deliver(server.id, out);
      }
    }
  }

  void deliver(NodeId from, Effects out) {
    for (Effects.Send send : out.sends()) {
      if (!down.contains(from) && !down.contains(send.to())) {
        deliver(
            send.to(), server(send.to().number()).receive(from, (LedgerMessage) send.message()));
      }
    }
  }

  final class Server implements LedgerHost {
    final NodeId id;
    final MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
    final StateStore store = disk.openState();
    ShardState state = new ShardState(SHARD, new VersionStore(SHARD, store), ShardMetadata.empty());
    ChainArchives archives = new ChainArchives(store.chains());
    private Ledger ledger;

    Server(NodeId id) {
      this.id = id;
      this.ledger = new Ledger(id, TestChain.signer(id.number()), this, archives);
    }

    ChainArchive chain() {
      return archives.open(SHARD);
    }

    Head head() {
      return chain().head().orElseThrow();
    }

    List<Block> blocks() {
      return chain().segment(0, head().header().height());
    }

    Effects receive(NodeId from, LedgerMessage message) {
      var out = new Effects();
      ledger.on(message, from, now, out);
      return out;
    }

    void restore(ShardMetadata tables) {
      state = new ShardState(SHARD, new VersionStore(SHARD, store), tables);
      archives.resume(tables.chain().orElseThrow().position());
    }

    void flush() {
      store.flush(
          archives.addTo(new StateFlush(SHARD, List.of(), List.of(), List.of(), state.tables())));
      archives.flushed(SHARD);
    }

    void restartWithKey(long key) {
      flush();
      archives = new ChainArchives(store.chains());
      ledger = new Ledger(id, TestChain.signer(key), this, archives);
      restore(store.tables(SHARD).orElseThrow());
    }

    @Override
    public Optional<ChainRecorder> recorder(ShardId shard) {
      return state.chain().filter(_ -> configuration.isMember(id) && !isDissolved);
    }

    @Override
    public Optional<Ballot> leading(ShardId shard) {
      return Optional.of(Ballot.before(configuration.number())).filter(_ -> leader().id.equals(id));
    }

    @Override
    public Optional<Configuration> configuration(ShardId shard) {
      return Optional.of(configuration);
    }

    @Override
    public List<NodeId> mappedMembers(ShardId shard) {
      return shard.equals(SHARD) ? configuration.members() : ids(5);
    }

    @Override
    public SortedSet<NodeId> servers() {
      return new TreeSet<>(ids(1, 2, 3, 4, 5));
    }

    @Override
    public boolean isDissolved(ShardId shard) {
      return isDissolved;
    }

    @Override
    public void changeSigners(ShardId shard, SignerHandover handover, Effects out) {
      log(new Command.ChangeSigners(handover));
    }

    @Override
    public void flushIfUnheld(ShardId shard, Effects out) {
      flush();
    }
  }
}
