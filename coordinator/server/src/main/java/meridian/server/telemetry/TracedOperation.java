package meridian.server.telemetry;

import java.util.Optional;
import java.util.function.BiConsumer;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.model.Message;
import meridian.model.TxnId;

/// The transaction or read to which a message between a coordinator and a replica belongs.
sealed interface TracedOperation {
  record Txn(TxnId txn) implements TracedOperation {}

  record Read(long id) implements TracedOperation {}

  /// Returns the text that identifies this operation in a message's trace data.
  default String context() {
    return switch (this) {
      case Txn(TxnId txn) -> txn.toString();
      case Read(long id) -> Long.toString(id);
    };
  }

  /// Returns the operation that a vote request or read request belongs to.
  static Optional<TracedOperation> askedBy(Message message) {
    return switch (message) {
      case ParticipantMessage.PrepareTxn m -> Optional.of(new Txn(m.part().txn()));
      case ParticipantMessage.ReadRequest m -> Optional.of(new Read(m.id()));
      case LeaderlessMessage.Propose m -> Optional.of(new Txn(m.part().txn()));
      case LeaderlessMessage.QuorumRead m -> Optional.of(new Read(m.id()));
      default -> Optional.empty();
    };
  }

  /// Reports each operation that a message answers, with a short description of the answer.
  static void answeredBy(Message message, BiConsumer<TracedOperation, String> answer) {
    switch (message) {
      case CoordinatorMessage.Voted m ->
          m.votes().forEach(vote -> answer.accept(new Txn(vote.txn()), describe(vote.choice())));
      case CoordinatorMessage.ReadReply m ->
          answer.accept(
              new Read(m.id()),
              m.turns().waitedMicros() == 0
                  ? "ok"
                  : "waited " + m.turns().waitedMicros() / 1_000 + " ms for a lock");
      case CoordinatorMessage.PromisedTo m -> answer.accept(new Read(m.id()), "leader check");
      case CoordinatorMessage.ReadRefused m -> answer.accept(new Read(m.id()), "refused");
      case CoordinatorMessage.ReadTooOld m -> answer.accept(new Read(m.id()), "too old");
      case CoordinatorMessage.Busy m -> answer.accept(new Txn(m.txn()), "busy");
      case CoordinatorMessage.Status m -> answer.accept(new Txn(m.txn()), "status");
      case CoordinatorMessage.NotLeader m ->
          answer.accept(
              m.txn().<TracedOperation>map(Txn::new).orElse(new Read(m.readId())), "not leader");
      case LeaderlessMessage.Proven m ->
          answer.accept(new Txn(m.subject().txn()), "yes (leaderless)");
      case LeaderlessMessage.ProposalRefused m -> answer.accept(new Txn(m.txn()), "needs leader");
      case LeaderlessMessage.QuorumReadReply m ->
          answer.accept(new Read(m.reply().id()), "ok (leaderless)");
      case LeaderlessMessage.QuorumReadRefused m -> answer.accept(new Read(m.id()), "needs leader");
      default -> {}
    }
  }

  private static String describe(CoordinatorMessage.Choice choice) {
    return switch (choice) {
      case CoordinatorMessage.Choice.Yes _, CoordinatorMessage.Choice.Done _ -> "yes";
      case CoordinatorMessage.Choice.Tentative _ -> "yes (fast path)";
      case CoordinatorMessage.Choice.No no -> Metric.labelValue(no.reason().kind());
    };
  }
}
