package meridian.cli.federation;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.config.ConfigSection;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.PeerFederation;
import meridian.federation.membership.Server;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.PeerKeys;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.sql.catalog.SqlKeyLayout;

/// Describes what a proposed configuration changes, for the operator who approves it.
final class ConfigurationDiff {
  private ConfigurationDiff() {}

  /// Returns the removed configuration lines prefixed with `-`, then the added ones prefixed with
  /// `+`.
  static List<String> between(Configuration before, Configuration after) {
    return Stream.concat(only("- ", before, after), only("+ ", after, before)).toList();
  }

  private static Stream<String> only(String sign, Configuration one, Configuration other) {
    Set<String> facts = facts(one);
    facts.removeAll(facts(other));
    return facts.stream().map(fact -> sign + fact);
  }

  private static Set<String> facts(Configuration configuration) {
    Set<String> facts = new LinkedHashSet<>();
    facts.add("members " + configuration.members().stream().map(Member::name).toList());
    configuration.members().forEach(member -> describe("member " + member.name(), member, facts));
    configuration
        .learners()
        .forEach(learner -> describe("learner " + learner.name(), learner, facts));
    for (var procedure : configuration.procedures()) {
      String title = "procedure " + procedure.name();
      facts.add(title + " has text " + digest(procedure.source()));
      describeRights(title, procedure.writable(), facts);
    }
    for (PeerFederation peer : configuration.peers().current()) {
      facts.add("peer " + peer.name() + " is federation " + peer.id());
      facts.add(
          "peer %s is trusted from its configuration %d, with the servers and keys sha256:%s"
              .formatted(
                  peer.name(),
                  peer.trusted().number(),
                  Hash.of(Encoder.encode(peer.trusted()::write))));
      peer.quota()
          .ifPresent(
              bytes ->
                  facts.add(
                      "peer " + peer.name() + " has quota " + ConfigSection.formatBytes(bytes)));
    }
    facts.add("rules " + configuration.rulesVersion());
    facts.add("max-transaction-size " + ConfigSection.formatBytes(configuration.partBytesMax()));
    facts.add("archive " + (configuration.dispersed() ? "dispersed" : "whole"));
    configuration
        .quotas()
        .bytes()
        .forEach(
            (member, bytes) ->
                facts.add("member " + member + " has quota " + ConfigSection.formatBytes(bytes)));
    return facts;
  }

  private static void describe(String title, Member member, Set<String> facts) {
    facts.add(title + " has key " + member.key());
    if (member.authority().size() > 0) {
      facts.add(title + " has authority " + digest(member.authority()));
    }
    describeRights(title, member.writable(), facts);
    for (Server server : member.servers()) {
      facts.add(
          "%s runs %s at %s, peer port %s, in %s, with key %s"
              .formatted(
                  title,
                  server.id(),
                  new HostPort(server.host(), server.port()),
                  server.peerPort(),
                  server.region(),
                  server.key()));
    }
  }

  private static void describeRights(String title, List<Key> writable, Set<String> facts) {
    writable.forEach(prefix -> facts.add(title + " " + rightTo(prefix)));
  }

  private static String rightTo(Key prefix) {
    return PeerKeys.peerOf(prefix)
        .flatMap(
            peer ->
                messages("sends", peer, PeerKeys.outgoing(peer, Key.EMPTY), prefix)
                    .or(
                        () ->
                            messages(
                                "consumes", peer, PeerKeys.consumable(peer, Key.EMPTY), prefix)))
        .orElseGet(() -> "writes " + keysUnder(prefix));
  }

  /// Describes a right to a peer's messages as a cluster file states it.
  private static Optional<String> messages(String verb, String peer, Key box, Key prefix) {
    if (!prefix.startsWith(box)) {
      return Optional.empty();
    }
    Key name = Key.wrap(Arrays.copyOfRange(prefix.toByteArray(), box.size(), prefix.size()));
    return Optional.of(verb + " " + peer + "/" + (name.isEmpty() ? "" : name));
  }

  private static String keysUnder(Key prefix) {
    if (prefix.equals(Key.EMPTY)) {
      return "all keys";
    }
    return "prefix "
        + prefix
        + SqlKeyLayout.tableOf(prefix).map(table -> " of table " + table).orElse("");
  }

  private static String digest(Value bytes) {
    return "sha256:" + Hash.of(bytes.unsafeBytes());
  }
}
