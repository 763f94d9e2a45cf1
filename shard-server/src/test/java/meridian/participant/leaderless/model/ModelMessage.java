package meridian.participant.leaderless.model;

import java.util.List;

/// The messages between replicas.
sealed interface ModelMessage {
  /// What a vote is for.
  record Subject(int txn, int ts, int proposer, int period, List<Subject> predecessors) {}

  record Vote(Subject subject, int period, boolean isProven) {}

  record PreAccept(Subject subject) implements ModelMessage {}

  record PreAcceptReply(Subject subject) implements ModelMessage {}

  record CommitNotice(Subject subject) implements ModelMessage {}

  record Report(int ballot, int length, List<Vote> votes) implements ModelMessage {}

  record Prepare(int ballot) implements ModelMessage {}

  record Promise(int ballot, int logBallot, ModelLog log) implements ModelMessage {}

  record Accept(int ballot, ModelLog log) implements ModelMessage {}
}
