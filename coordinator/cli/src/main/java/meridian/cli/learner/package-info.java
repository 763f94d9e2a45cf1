/// `meridian learner`: the process around `Learner` or `FederatedLearner`, which keeps a verified,
/// read-only copy of a cluster. [LearnerCommand] parses the options and runs a [LearnerProcess].
/// That process polls the servers for ledger blocks through [HttpLearnerHost], applies them to its
/// local store, and serves snapshot reads on its [ClientPort].
package meridian.cli.learner;
