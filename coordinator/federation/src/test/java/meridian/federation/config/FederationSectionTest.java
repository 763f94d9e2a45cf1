package meridian.federation.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.cert.Authority;
import meridian.config.BadConfig;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.config.NodeCount;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.audit.ConfigurationHistory;
import meridian.federation.block.BlockContents;
import meridian.federation.block.BlockVote;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommitProof;
import meridian.federation.block.Header;
import meridian.federation.block.Phase;
import meridian.federation.block.QuorumCertificate;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.PeerFederation;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.Roster;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.View;
import meridian.federation.server.FederatedDataDirectory;
import meridian.federation.validate.WriteRights;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Ed25519Signer;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.PublicKey;
import meridian.model.Key;
import meridian.model.PeerKeys;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.Write;
import meridian.net.HostPort;
import meridian.server.ClusterJoin;
import meridian.sql.catalog.SqlKeyLayout;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FederationSectionTest {
  @TempDir private Path folder;

  private static PublicKey key(int number) {
    return new Ed25519Signer(new Hash(0, 0, 0, number).bytes()).publicKey();
  }

  private static String cluster() {
    var members = new StringBuilder("cluster: trade\nfederation:\n  archive: whole\n  members:\n");
    var nodes = new StringBuilder("nodes:\n");
    for (int i = 1; i <= 4; i++) {
      members.append("    - {name: org%s, key: \"%s\", write: [a/]}\n".formatted(i, key(-i)));
      nodes.append(
          "  - {id: %s, member: org%1$s, key: \"%s\", region: local, host: 127.0.0.1, port: 710%1$s}\n"
              .formatted(i, key(i)));
    }
    return members.append(nodes).toString();
  }

  private NodeConfig read(String cluster, String more) throws IOException, BadConfig {
    Files.writeString(folder.resolve("cluster.yaml"), cluster);
    Path file =
        Files.writeString(
            folder.resolve("node.yaml"),
            "{cluster: cluster.yaml, node: 1, data: n1, " + more + "}");
    return NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
  }

  private void refuses(String cluster, String more, String expected) {
    String complaints =
        assertThrows(BadConfig.class, () -> read(cluster, more)).errors().toString();
    assertTrue(complaints.contains(expected), complaints);
  }

  @Test
  void joiningIsRefusedBeforeAnyServerIsAsked() throws Exception {
    FederatedDataDirectory.create(folder.resolve("n1"));
    List<String> complaints =
        assertThrows(BadConfig.class, () -> read(cluster(), "join: '127.0.0.1:7102'")).errors();

    assertEquals(1, complaints.size(), complaints::toString);
    assertTrue(complaints.getFirst().contains("not supported in a federation"));
    assertFalse(
        ClusterJoin.isDue(
            new ConfigSources(Optional.of(folder.resolve("node.yaml")), Map.of(), Map.of())));
  }

  @Test
  void aFileWithoutRulesKeepsTheReleasedOnes() throws Exception {
    assertEquals(1, FederatedConfig.of(read(cluster(), "")).first().rulesVersion());
    String later = cluster().replace("archive: whole", "rules: 2");
    assertEquals(2, FederatedConfig.of(read(later, "")).first().rulesVersion());
    refuses(cluster().replace("archive: whole", "rules: 4"), "", "expected 1 to 3");
  }

  @Test
  void aTableRightCoversNoOtherTableAndNoDefinition() throws Exception {
    String file = cluster().replace("write: [a/]", "tables: [1], sequences: [2]");
    var rights = new WriteRights(FederatedConfig.of(read(file, "")).first());
    for (Key key :
        List.of(
            SqlKeyLayout.index(1, 1),
            SqlKeyLayout.index(1, 300),
            SqlKeyLayout.statistics(1),
            SqlKeyLayout.counter(2))) {
      assertEquals(Optional.empty(), rights.refusal(1, new Write.Delete(key)));
    }
    for (Key key :
        List.of(
            SqlKeyLayout.index(2, 1),
            SqlKeyLayout.index(256, 1),
            SqlKeyLayout.index(0, 1),
            SqlKeyLayout.stamp(0),
            SqlKeyLayout.stamp(1),
            SqlKeyLayout.statistics(10),
            SqlKeyLayout.counter(1))) {
      assertTrue(rights.refusal(1, new Write.Delete(key)).isPresent(), key::toString);
    }
    refuses(cluster().replace("write: [a/]", "tables: [account]"), "", "federation tables");
    refuses(cluster().replace("write: [a/]", "tables: [0]"), "", "federation tables");
  }

  @Test
  void readsPeersAndTheRightsToSend() throws Exception {
    String plain = cluster().replace("archive: whole", "rules: 3\n  quota: 8KiB");
    Path bank = Files.writeString(folder.resolve("bank.yaml"), plain.replace("trade", "bank"));
    String file =
        plain
            .replace("rules: 3", "rules: 3\n  peers: [{cluster: bank.yaml}]")
            .replace("write: [a/]", "send: [bank/a/], consume: [bank/c/]");
    Configuration first = FederatedConfig.of(read(file, "")).first();
    assertEquals(
        List.of(PeerFederation.of(FederatedConfig.configurationIn(bank), Optional.of(8_192L))),
        first.peers().current());
    assertEquals(first, Decoder.decode(Encoder.encode(first::write), Configuration::read));
    var rights = new WriteRights(first);
    assertTrue(
        rights
            .refusal(1, new Write.Put(PeerKeys.outgoing("bank", Key.utf8("a/1")), Value.EMPTY))
            .isEmpty());
    assertTrue(
        rights
            .refusal(1, new Write.Put(PeerKeys.outgoing("bank", Key.utf8("b/1")), Value.EMPTY))
            .isPresent());
    assertTrue(
        rights
            .refusal(1, new Write.Delete(PeerKeys.incoming("bank", 7, Key.utf8("c/1"))))
            .isEmpty());
    refuses(file.replace("rules: 3", "rules: 2"), "", "peers require `rules: 3`");
    refuses(file.replace("bank/a/", "bank"), "", "a slash");
    refuses(file.replace("bank.yaml", "cluster.yaml"), "", "cannot name each other");
    refuses(file.replace("cluster: trade", "cluster: bank"), "", "another name");
    refuses(file.replace("bank.yaml", "none.yaml"), "", "no such file");
    refuses(file.replace("bank.yaml", "bank.yaml, head: bank.yaml"), "", "head: ");
  }

  @Test
  void aPeersHeadSuppliesItsLaterConfiguration() throws Exception {
    String plain = cluster().replace("archive: whole", "rules: 3");
    Configuration bank =
        FederatedConfig.configurationIn(
            Files.writeString(folder.resolve("bank.yaml"), plain.replace("trade", "bank")));
    Configuration next = bank.successor(bank.members().reversed());
    var history = new ConfigurationHistory(bank, SignatureScheme.ED25519);
    List<CommitProof> heads =
        bank.shards().stream()
            .map(shard -> ending(new Committee(history.domain(), bank, shard), next))
            .toList();
    byte[] changes =
        ConfigurationHistory.encode(
            bank.hash(), List.of(new ProvenConfiguration(next, heads.getFirst())));
    Files.write(
        folder.resolve("bank.head"),
        new CertifiedHeads(Decoder.decode(changes, history::read), heads).encode());
    String file =
        plain.replace("rules: 3", "rules: 3\n  peers: [{cluster: bank.yaml, head: bank.head}]");
    assertEquals(
        List.of(new PeerFederation(bank.hash(), Roster.of(next), Optional.empty())),
        FederatedConfig.of(read(file, "")).first().peers().current());
  }

  /// Returns the proof of a first block that enacts a configuration.
  private static CommitProof ending(Committee committee, Configuration next) {
    View view = View.first(committee.configuration());
    var contents = new BlockContents(Timestamp.ZERO, List.of(), Optional.of(next));
    Header header =
        ChainHead.genesis(committee.configuration(), committee.shard())
            .child(view, false, Timestamp.ZERO, contents)
            .header();
    List<ReplicaSignature> signatures =
        committee.replicas().stream()
            .map(
                id ->
                    BlockVote.of(Phase.COMMIT, view, header)
                        .sign(
                            committee,
                            id,
                            new Ed25519Signer(new Hash(0, 0, 0, id.number()).bytes())))
            .toList();
    return CommitProof.of(new QuorumCertificate(Phase.COMMIT, view, header, signatures));
  }

  @Test
  void readsTheLimitOnTransactions() throws Exception {
    String file = cluster().replace("archive: whole", "rules: 2\n  max-transaction-size: 2MiB");
    assertEquals(2 << 20, FederatedConfig.of(read(file, "")).first().partBytesMax());
    refuses(file.replace("2MiB", "4098MiB"), "", "from 1MiB to 12MiB");
    refuses(file.replace("rules: 2", "rules: 1"), "", "requires `rules: 2`");
  }

  @Test
  void readsWhenTheClusterFileWasChecked() throws Exception {
    assertEquals(
        1_000,
        FederatedConfig.of(read(cluster(), "cluster-checked: '1970-01-01T00:00:01Z'"))
            .seedChecked()
            .millis());
    refuses(cluster(), "cluster-checked: '2999-01-01T00:00:00Z'", "between 1970 and now");
    refuses(cluster(), "cluster-checked: today", "expected a time such as");
  }

  @Test
  void aMembersQuotaOverridesTheCommonOne() throws Exception {
    String file =
        cluster()
            .replace("archive: whole", "rules: 2\n  quota: 8KiB")
            .replace("name: org2,", "name: org2, quota: 4KiB,");
    assertEquals(
        Map.of("org1", 8_192L, "org2", 4_096L, "org3", 8_192L, "org4", 8_192L),
        FederatedConfig.of(read(file, "")).first().quotas().bytes());
    refuses(file.replace("4KiB", "1KiB"), "", "quota of org2 must be from 4KiB");
    refuses(file.replace("8KiB", "many"), "", "federation.quota");
    refuses(file.replace("rules: 2", "rules: 1"), "", "requires `rules: 2`");
  }

  @Test
  void severalNodesPerServerAreRefusedUnderTheLaterRules() throws Exception {
    String later = cluster().replace("archive: whole", "rules: 2");
    refuses(later, "nodes-per-server: 2", "runs one node");
    assertEquals(NodeCount.ONE, read(later, "nodes-per-server: auto").nodeCount());
    assertEquals(NodeCount.ONE, read(cluster(), "nodes-per-server: 2").nodeCount());
  }

  @Test
  void readsTheServersOwnMember() throws Exception {
    FederatedConfig config = FederatedConfig.of(read(cluster(), ""));
    assertEquals(List.of(Key.utf8("a/")), config.member().writable());
    assertEquals(new HostPort("127.0.0.1", 9101), config.peerListen());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      .*org4.*       | ''                          | 4 to 16 members
      member: org4   | member: org5                | is not a member
      archive: whole | learners: [{name: x}]       | learners need no entry
      127.0.0.1      | a.example                   | has no authority
      7102           | 9101                        | must be valid, and unique
      ed25519:       | rsa:                        | 64 hexadecimal digits
      .a/.           | "a/,"                       | expected a list
      a/             | ""                          | for all keys
      write          | writes                      | unknown key
      whole          | half                        | whole or dispersed
      archive: whole | procedures: [{file: p.txt}] | no such file
      \\z            | clocks: {bound: 10ms}       | not supported in a federation
      \\z            | shards: {replicas: 3}       | not supported in a federation
      """)
  void refusesAnInvalidClusterFile(String pattern, String replacement, String expected) {
    refuses(cluster().replaceAll(pattern, replacement), "", expected);
  }

  @Test
  void refusesSharedAndWeakCredentials() throws IOException {
    refuses(cluster().replace(key(2).toString(), key(1).toString()), "", "occurs twice");
    refuses(cluster().replace(key(2).toString(), "ed25519:" + "0".repeat(64)), "", "weak");
    Authority.create(folder, "trade", Authority.Validity.ofDays(1));
    refuses(
        cluster().replace("write:", "authority: ca.crt, write:"),
        "",
        "authority of another organization");
  }

  @Test
  void beyondLoopbackRequiresTlsAndAllowsNoFault() {
    refuses(cluster(), "insecure: true, listen: '0.0.0.0:7101'", "requires TLS");
    refuses(cluster(), "peer-listen: '0.0.0.0:9101'", "requires TLS");
    refuses(cluster(), "peer-listen: '0.0.0.0:9101', byzantine-fault: fault", "for testing");
  }
}
