package meridian.simulate;

import java.util.Optional;
import java.util.function.LongSupplier;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.sim.Chance;
import meridian.sim.Machine;
import meridian.simulate.History.End;
import meridian.simulate.Workload.Script;
import meridian.txn.Attempt;
import meridian.txn.Body;
import meridian.txn.ClientMessage;
import meridian.txn.Output;
import meridian.txn.Session;
import meridian.txn.SessionConfig;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;

/// A client that uses a single node, so that its commits show that this node serves. It is judged
/// by its history alone: a rebuild breaks the rules that the oracles of the logs enforce.
final class ControlClient implements Node {
  private static final long LIVES_MAX = 1_000_000;
  private static final long THINK_MICROS_MAX = 1_500_000;
  private static final TxnOptions OPTIONS = TxnOptions.within(3_000_000);

  private final NodeId coordinator;
  private final Workload workload;
  private final History history;
  private final LongSupplier trueMicros;
  private final long name;
  private final Session session;
  private final Chance chance;
  private boolean isWorking = true;
  private boolean isBusy;
  private long restUntilMicros;
  private long commits;

  ControlClient(
      Machine.Boot boot,
      NodeId coordinator,
      Workload workload,
      History history,
      LongSupplier trueMicros) {
    this.coordinator = coordinator;
    this.workload = workload;
    this.history = history;
    this.trueMicros = trueMicros;
    this.name = name(boot);
    this.session = new Session(SessionConfig.of(1), name, boot.chance().split("session"));
    this.chance = boot.chance().split("client");
  }

  /// A name for a session that no other life of any process has.
  static long name(Machine.Boot boot) {
    return boot.id().number() * LIVES_MAX + boot.life();
  }

  long commits() {
    return commits;
  }

  boolean isBusy() {
    return isBusy;
  }

  /// Whether it begins transactions by itself.
  void setWorking(boolean working) {
    isWorking = working;
  }

  /// Its node has crashed.
  void disconnect() {
    session.onDown(0);
  }

  void run(Script script) {
    isBusy = true;
    session.transact(
        OPTIONS,
        new Recorded(script),
        result -> {
          isBusy = false;
          commits += result.end() instanceof TxnEnd.Committed ? 1 : 0;
          restUntilMicros = trueMicros.getAsLong() + chance.between(0, THINK_MICROS_MAX);
        });
  }

  @Override
  public void step(Input input, Now now, Effects out) {
    session.tick(now.monotonicMicros());
    if (input instanceof Input.Deliver deliver) {
      session.onReply(0, (ClientMessage.Reply) deliver.message());
    } else if (isWorking && !isBusy && trueMicros.getAsLong() >= restUntilMicros) {
      Script script = workload.next(chance);
      if (!(script instanceof Workload.Sent)) {
        run(script);
      }
    }
  }

  @Override
  public void finish(Now now, Effects out) {
    for (Output output : session.takeOutputs()) {
      switch (output) {
        case Output.Open open -> session.onUp(open.endpoint());
        case Output.Send send -> out.send(coordinator, send.request());
      }
    }
  }

  @Override
  public Timestamp clock(Now now) {
    return Timestamp.ZERO;
  }

  private final class Recorded implements Body {
    private final Script script;
    private Optional<Tx> open = Optional.empty();
    private long invokedMicros;

    Recorded(Script script) {
      this.script = script;
    }

    @Override
    public void run(Attempt attempt) {
      invokedMicros = trueMicros.getAsLong();
      open = Optional.of(new Tx(attempt));
      script.run(open.get());
    }

    @Override
    public void ended(Attempt attempt, TxnEnd end) {
      switch (end) {
        case TxnEnd.Committed committed -> record(attempt, End.COMMITTED, committed.ts());
        case TxnEnd.Aborted aborted -> record(attempt, End.ABORTED, Optional.empty());
        case TxnEnd.Unknown unknown -> record(attempt, End.UNKNOWN, Optional.empty());
        case TxnEnd.Failed failed ->
            throw new IllegalStateException("a script failed", failed.error());
      }
    }

    private void record(Attempt attempt, End end, Optional<Timestamp> ts) {
      history.add(
          new History.Attempt(
              attempt.txn(),
              true,
              name,
              invokedMicros,
              open.orElseThrow().ops(),
              end,
              trueMicros.getAsLong(),
              ts));
    }
  }
}
