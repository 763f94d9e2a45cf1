package meridian.participant.leaderless.model;

/// A way to break one rule, for which the model must find a violation.
enum ModelFlaw {
  NONE(1),
  O1_OWN_VOTE_NOT_DURABLE(142),
  O2_IGNORE_VOTES(1),
  O2_IGNORE_LOG(27),
  O2_IGNORE_READS(10),
  O2_IGNORE_FLOORS(3),
  O2_TRUST_UNAPPLIED(34_364),
  O3_PROOF_NOT_DURABLE(26),
  O4_VOTE_ENDS_ON_ACCEPT(849),
  O4_CLAIM_ENDS_ON_ACCEPT(79_155),
  O5_RECORD_MINORITY(23),
  O5_RECORD_UNCHECKED(54),
  O6_YES_UNCLAIMED(3),
  O6_NO_UNCLAIMED(1),
  O6_LIMIT_UNCLAIMED(3),
  O7_VOTE_DESPITE_CLAIM(123),
  O7_VOTE_DESPITE_TIME(1_304),
  O7_PROVE_AFTER_CLAIM(534),
  O8_MINORITY_REPORTS(5),
  O8_OLD_REPORTS(5),
  O8_IGNORE_DOUBT(5),
  O8_RECORD_DOUBT(10_973),
  O9_DROP_DOUBT(359),
  O9_DOUBT_FIRST(26),
  O9_KEEP_WITHDRAWN(359),
  O10_MIX_PERIODS(2_569),
  O10_OPEN_ON_ACCEPT(1_951),
  O11_LOST_VOTES_COUNT(502),
  O12_READ_IGNORES_VOTES(72),
  O12_READ_MINORITY(94),
  O18_FOLLOW_UNPROVEN(11),
  O18_UNNAMED_PREDECESSOR(203),
  O18_MISSING_PREDECESSOR(20_566),
  O18_IGNORE_PREDECESSORS_EFFECTS(29),
  O19_RECORD_OUT_OF_ORDER(6),
  O20_READ_OMITS_COMMITS(5);

  /// Where the search with five replicas begins. A seed that shows the flaw keeps the test quick.
  final long firstSeed;

  ModelFlaw(long firstSeed) {
    this.firstSeed = firstSeed;
  }

  boolean needsDependencies() {
    return compareTo(O18_FOLLOW_UNPROVEN) >= 0;
  }
}
