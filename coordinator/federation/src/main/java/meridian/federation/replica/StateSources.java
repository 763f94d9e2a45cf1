package meridian.federation.replica;

import java.util.List;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;

/// The members that a replica trusts for its state: only the newest known ones. A departed member
/// and f faulty ones could otherwise confirm false values (rule D3).
final class StateSources {
  private final ConfigurationLog log;
  private Configuration newest;

  /// Whose replicas the current recovery asks.
  private Configuration chosen;

  StateSources(Configuration first, ConfigurationLog log) {
    this.log = log;
    this.newest = first;
    this.chosen = first;
  }

  void learn(Configuration authentic) {
    if (authentic.number() > newest.number()) {
      newest = authentic;
    }
  }

  /// @param known the replica's own configuration
  Configuration choose(Configuration known) {
    learn(known);
    readLog();
    chosen = newest;
    return chosen;
  }

  /// A departure ends the trust in a source, and an addition may raise f. Key changes do not count,
  /// since a faulty member could restart every long transfer with them.
  boolean haveChanged() {
    readLog();
    return !memberNumbers(newest).equals(memberNumbers(chosen));
  }

  private void readLog() {
    int last = log.lastNumber();
    if (last > newest.number()) {
      newest = log.get(last).orElseThrow().configuration();
    }
  }

  private static List<Integer> memberNumbers(Configuration configuration) {
    return configuration.members().stream().map(Member::number).sorted().toList();
  }
}
