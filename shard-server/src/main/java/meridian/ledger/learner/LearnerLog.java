package meridian.ledger.learner;

/// Receives the problems that a learner finds.
public interface LearnerLog {
  /// Reports a server that has sent data that no correct server sends.
  void faulty(String server, String evidence);

  /// Reports a problem that may stall the learner. Called repeatedly while the problem lasts.
  void warn(String subject, String problem);
}
