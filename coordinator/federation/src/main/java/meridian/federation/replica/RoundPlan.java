package meridian.federation.replica;

/// What the replicas of a server may start or sign in the current turn.
///
/// @param signsVotes covers proposals, prepare votes and tentative votes
record RoundPlan(Requests requests, boolean proposes, boolean signsVotes, boolean signsCommits) {
  /// When a replica signs the requests of its server.
  enum Requests {
    /// When its [BatchingPolicy] allows it.
    WHEN_DUE,
    /// Now, with the round's other statements.
    NOW,
    LATER
  }

  static final RoundPlan UNPACED = new RoundPlan(Requests.WHEN_DUE, true, true, true);
  static final RoundPlan EVERYTHING = new RoundPlan(Requests.NOW, true, true, true);
  static final RoundPlan NOTHING = new RoundPlan(Requests.LATER, false, false, false);
}
