package meridian.federation.membership;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import meridian.ledger.format.InvalidChain;
import meridian.model.NodeId;

/// Checks which changes a proposed configuration may make, such as replacing at most one member,
/// and derives the configuration that takes effect on approval (rule D5).
public final class ConfigurationProposals {
  private ConfigurationProposals() {}

  /// Turns a cluster file into a proposal. Existing organizations are matched by name, and keep
  /// their numbers.
  ///
  /// @param approved the last approved configuration, or the first one
  /// @param highestNumber the highest number that any organization has had
  /// @throws InvalidChain if the result would be malformed
  public static Configuration propose(
      Configuration approved, int highestNumber, Configuration file) {
    Map<String, Integer> numbers = new TreeMap<>();
    approved.organizations().forEach(known -> numbers.put(known.name(), known.number()));
    var unused = IntStream.iterate(highestNumber + 1, number -> number + 1).iterator();
    return successor(
        approved,
        file,
        one -> one.withNumber(numbers.computeIfAbsent(one.name(), _ -> unused.next())));
  }

  /// Returns the configuration that takes effect when `proposal` is approved. Voting servers keep
  /// their current keys, so that a proposal never undoes a key change.
  public static Configuration enact(Configuration current, Configuration proposal) {
    return successor(current, proposal, UnaryOperator.identity());
  }

  public static boolean changesNothing(Configuration current, Configuration proposal) {
    return enact(current, proposal).equals(current.successor(current.members()));
  }

  private static Configuration successor(
      Configuration current, Configuration proposal, UnaryOperator<Member> numbering) {
    return new Configuration(
        proposal.cluster(),
        current.number() + 1,
        proposal.rulesVersion(),
        proposal.members().stream()
            .map(numbering)
            .map(member -> withCurrentKeys(current, member))
            .toList(),
        proposal.learners().stream().map(numbering).toList(),
        proposal.procedures(),
        proposal.splits(),
        proposal.dispersed(),
        proposal.partBytesMax(),
        proposal.quotas(),
        current.peers().replacedBy(proposal.peers().current()));
  }

  private static Member withCurrentKeys(Configuration current, Member member) {
    Optional<Member> known = current.member(member.number());
    return member.withKeys(
        server -> known.flatMap(old -> old.server(server.id())).orElse(server).key());
  }

  /// Returns the reason why `proposal` cannot follow `current`, or empty if it can.
  public static Optional<String> refusal(Configuration current, Configuration proposal) {
    try {
      check(current, proposal);
      return Optional.empty();
    } catch (InvalidChain invalid) {
      return Optional.of(String.valueOf(invalid.getMessage()));
    }
  }

  /// @throws InvalidChain if a proposal cannot follow a configuration
  public static void check(Configuration current, Configuration proposal) {
    Configuration next = enact(current, proposal);
    CodecSupport.require(
        next.cluster().equals(current.cluster()),
        "the cluster's name cannot change: keep " + current.cluster());
    CodecSupport.require(
        next.splits().equals(current.splits()),
        "the shards of a federation cannot change: keep those of the first cluster file");
    CodecSupport.require(
        next.rulesVersion() >= current.rulesVersion(),
        "the validation rules cannot return to an earlier version: set federation.rules to "
            + current.rulesVersion());
    CodecSupport.require(
        next.rulesVersion() <= Configuration.RULES_LATEST,
        "this release has the validation rules up to version %d: upgrade all servers first"
            .formatted(Configuration.RULES_LATEST));
    // Under `rules: 1`, a block with such an approval is malformed.
    CodecSupport.require(
        next.partBytesMax() == Configuration.PART_BYTES_DEFAULT
            || current.rulesVersion() > Configuration.RULES_FIRST,
        "max-transaction-size requires `rules: 2` to be in force: approve that first");
    CodecSupport.require(
        next.quotas().isEmpty() || current.managesSpace(),
        "a quota requires `rules: 2` to be in force: approve that first");
    CodecSupport.require(
        next.peers().isEmpty() || current.reservesPeerKeys(),
        "peers require `rules: 3` to be in force: approve that first");
    CodecSupport.require(
        usesTls(next) == usesTls(current),
        "a federation cannot turn TLS on or off: start a new one from a backup");
    CodecSupport.require(
        missingFrom(next, current) <= 1 && missingFrom(current, next) <= 1,
        "a change may add, remove or replace only one member or member key: approve the changes one at a time");
    for (Member before : current.members()) {
      next.members().forEach(after -> checkContinuity(before, after));
    }
  }

  /// Returns why a valid proposal would halt commits: a moved server is unreachable while it
  /// restarts, and its shards need a quorum to switch configurations. Servers check this before
  /// they submit an approval; it does not affect which blocks are valid.
  public static Optional<String> excessiveMoves(Configuration current, Configuration proposal) {
    List<String> moved =
        current.members().stream()
            .filter(
                before ->
                    proposal
                        .member(before.number())
                        .filter(after -> !peerAddresses(after).equals(peerAddresses(before)))
                        .isPresent())
            .map(Member::name)
            .toList();
    int tolerated = Math.min(current.faultsMax(), proposal.faultsMax());
    // A newcomer has no state yet, and a departing member may be down already.
    boolean changesMembers = !numbers(current).equals(numbers(proposal));
    return moved.size() + (changesMembers ? 1 : 0) <= tolerated
        ? Optional.empty()
        : Optional.of(
            "the change moves the servers of %s%s, but only %d of the members may be unreachable: approve the changes one at a time"
                .formatted(moved, changesMembers ? " and changes the members" : "", tolerated));
  }

  /// Returns why a proposal of later rules must wait. Servers without them reject every block with
  /// its approvals, so shard 0 would keep changing views. A quorum suffices, or a faulty member
  /// could veto the rules.
  ///
  /// @param rulesOf the latest version of the rules that a server is known to have
  public static Optional<String> prematureRules(
      Configuration current, Configuration proposal, ToIntFunction<NodeId> rulesOf) {
    int version = proposal.rulesVersion();
    List<String> behind =
        current.members().stream()
            .filter(member -> ids(member).stream().anyMatch(id -> rulesOf.applyAsInt(id) < version))
            .map(Member::name)
            .toList();
    return version == current.rulesVersion()
            || current.members().size() - behind.size() >= current.quorum()
        ? Optional.empty()
        : Optional.of(
            "servers of %s are unreachable, or lack version %d of the rules: upgrade and start them first"
                .formatted(behind, version));
  }

  private static List<Integer> numbers(Configuration configuration) {
    return configuration.members().stream().map(Member::number).sorted().toList();
  }

  private static List<String> peerAddresses(Member member) {
    return member.servers().stream()
        .map(server -> server.host() + ":" + server.peerPort())
        .toList();
  }

  private static void checkContinuity(Member before, Member after) {
    boolean isSame = before.name().equals(after.name());
    CodecSupport.require(
        isSame == (before.number() == after.number()), "a member must keep its name and number");
    if (isSame) {
      CodecSupport.require(
          ids(before).equals(ids(after)),
          "the servers of %s must remain %s in this order, since that assigns its shards: to replace one, use `meridian federation rekey`"
              .formatted(before.name(), ids(before)));
    } else {
      CodecSupport.require(
          Collections.disjoint(new TreeSet<>(ids(before)), ids(after)),
          "%s has a node id of %s: choose an unused one".formatted(after.name(), before.name()));
    }
  }

  private static long missingFrom(Configuration target, Configuration source) {
    return source.members().stream()
        .filter(
            member ->
                target
                    .member(member.number())
                    .filter(same -> same.key().equals(member.key()))
                    .isEmpty())
        .count();
  }

  private static List<NodeId> ids(Member member) {
    return member.servers().stream().map(Server::id).toList();
  }

  private static boolean usesTls(Configuration configuration) {
    return configuration.members().getFirst().authority().size() > 0;
  }
}
