package meridian.simulate.federation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.federation.entry.Approval;
import meridian.federation.entry.ConfigurationChange;
import meridian.federation.entry.Rekey;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.ConfigurationProposals;
import meridian.federation.membership.Member;
import meridian.federation.membership.PeerFederation;
import meridian.federation.membership.Peers;
import meridian.federation.node.FederatedNode;
import meridian.federation.testbed.FederatedDisk;
import meridian.ledger.format.Signer;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.SimClock;
import meridian.simulate.kernel.World;

/// Changes the configuration amid faults: rights, members, and the key of a server that has lost
/// its disk.
final class FederatedOperator {
  private static final long REPEAT_MICROS = 300_000;

  private final FederatedCluster cluster;
  private final FederatedPlan plan;
  private final World world;
  private final SeededRandom chance;
  private final List<FederatedCoveragePoint> pending = new ArrayList<>();
  private Configuration approved;

  FederatedOperator(FederatedCluster cluster) {
    this.cluster = cluster;
    this.plan = cluster.plan();
    this.world = cluster.world();
    this.chance = world.chance("operator");
    this.approved = plan.first();
  }

  /// @param victim the only honest server that may lose data
  void schedule(long endMicros, FederatedMachine victim) {
    if (chance.percent(plan.toleratesLoss() ? 50 : 10)) {
      FederatedMachine site =
          plan.toleratesLoss() ? victim : cluster.site(plan.faulty().iterator().next());
      world.at(chance.between(world.nowMicros(), endMicros), () -> replaceDisk(site));
    } else if (chance.percent(plan.bytesPerSecond().isPresent() ? 60 : 15)) {
      world.at(chance.between(world.nowMicros(), endMicros), this::changeMembers);
      return;
    }
    if (chance.percent(20)) {
      world.at(
          chance.between(world.nowMicros(), endMicros), () -> changeRights(chance.between(1, 3)));
    }
  }

  /// Changes a key or the members at once, since a peer must follow each.
  void changeSigners(FederatedMachine victim) {
    if (chance.flip()) {
      changeMembers();
    } else {
      replaceDisk(plan.toleratesLoss() ? victim : cluster.site(plan.faulty().iterator().next()));
    }
  }

  void changePeers(List<PeerFederation> peers, Runnable then) {
    Configuration wanted = approved.withPeers(new Peers(peers));
    approve(
        FederatedCoveragePoint.PEER_CHANGES, ConfigurationProposals.enact(approved, wanted), then);
  }

  Optional<String> unfinished() {
    return pending.stream().findFirst().map(mark -> mark.label() + " do not take effect");
  }

  private void replaceDisk(FederatedMachine site) {
    Member member = site.identity().member();
    Signer signer = FederatedPlan.signer(site.id(), 1);
    site.restartWith(plan.identity(member, site.id(), signer), new FederatedDisk());
    var rekey =
        Rekey.sign(
            plan.domain(), site.id(), signer, now(), FederatedPlan.memberSigner(member.number()));
    submit(
        FederatedCoveragePoint.KEY_CHANGES,
        List.of(rekey),
        next -> next.hasVoter(site.id(), signer.publicKey()),
        _ -> {});
  }

  /// Changes the members' write rights: each Byzantine member loses one writable key prefix, and
  /// each honest member gains a new one.
  private void changeRights(long times) {
    List<Member> members =
        approved.members().stream()
            .map(member -> withOtherRights(member, Key.utf8("granted" + times)))
            .toList();
    approve(
        FederatedCoveragePoint.RIGHTS_CHANGES,
        members,
        () -> {
          if (times > 1) {
            changeRights(times - 1);
          }
        });
  }

  private Member withOtherRights(Member member, Key granted) {
    List<Key> prefixes = new ArrayList<>(member.writable());
    if (plan.isHonest(member.number())) {
      prefixes.add(granted);
    } else {
      prefixes.removeFirst();
    }
    return new Member(
        member.number(),
        member.name(),
        member.key(),
        member.authority(),
        prefixes,
        member.servers());
  }

  /// Adds a member, removes a Byzantine one, or both. A removed server keeps attacking.
  private void changeMembers() {
    List<Member> members = new ArrayList<>(approved.members());
    int size = members.size();
    if (!plan.faulty().isEmpty() && chance.percent(70)) {
      members.remove((int) plan.faulty().iterator().next().number() - 1);
    }
    boolean mustAdd = members.size() == size || members.size() < Configuration.MEMBERS_MIN;
    if (members.size() < Configuration.MEMBERS_MAX && (mustAdd || chance.flip())) {
      var server = new NodeId(size + 1L);
      members.add(FederatedPlan.member(size + 1, 1, true, false));
      cluster
          .add(server, plan.identity(members.getLast(), server, FederatedPlan.signer(server, 0)))
          .machine()
          .boot();
    }
    approve(
        FederatedCoveragePoint.MEMBER_CHANGES,
        members,
        () ->
            plan.bytesPerSecond()
                .ifPresent(
                    _ -> cluster.count(FederatedCoveragePoint.MEMBER_CHANGES_ON_SLOW_LINKS)));
  }

  private void approve(FederatedCoveragePoint kind, List<Member> members, Runnable then) {
    approve(kind, approved.successor(members).withRules(Configuration.RULES_LATEST), then);
  }

  private void approve(FederatedCoveragePoint kind, Configuration proposal, Runnable then) {
    List<ConfigurationChange> approvals =
        approved.members().stream()
            .map(Member::number)
            .filter(plan::isHonest)
            .<ConfigurationChange>map(
                member ->
                    Approval.sign(
                        plan.domain(), proposal, member, now(), FederatedPlan.memberSigner(member)))
            .toList();
    submit(
        kind,
        approvals,
        next -> next.number() >= proposal.number() && rightsOf(next).equals(rightsOf(proposal)),
        next -> {
          approved = next;
          then.run();
        });
  }

  private static Map<Integer, List<Key>> rightsOf(Configuration configuration) {
    return configuration.members().stream()
        .collect(Collectors.toMap(Member::number, Member::writable));
  }

  /// Resubmits changes to random servers, until one of those servers has the resulting
  /// configuration.
  private void submit(
      FederatedCoveragePoint kind,
      List<ConfigurationChange> changes,
      Predicate<Configuration> isResult,
      Consumer<Configuration> then) {
    FederatedMachine site = chance.pick(cluster.honest());
    Optional<Configuration> result =
        site.node().stream().flatMap(this::configurationsOf).filter(isResult).findFirst();
    pending.remove(kind);
    if (result.isPresent()) {
      cluster.count(kind);
      then.accept(result.get());
    } else {
      pending.add(kind);
      site.call((node, now, out) -> changes.forEach(change -> node.submit(change, now, out)));
      world.after(REPEAT_MICROS, () -> submit(kind, changes, isResult, then));
    }
  }

  private Stream<Configuration> configurationsOf(FederatedNode node) {
    return IntStream.rangeClosed(0, node.configuration().number())
        .mapToObj(
            number ->
                number == 0
                    ? plan.first()
                    : node.configurations().get(number).orElseThrow().configuration());
  }

  private Timestamp now() {
    return Timestamp.ofMicros(SimClock.EPOCH_MICROS + world.nowMicros());
  }
}
