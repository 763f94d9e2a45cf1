package meridian.federation.config;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.config.ClusterFile;
import meridian.config.ConfigSection;
import meridian.config.FederationFormat;
import meridian.config.SplitSyntax;
import meridian.config.SqlRights;
import meridian.config.Yaml;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.PeerFederation;
import meridian.federation.membership.Peers;
import meridian.federation.membership.Procedure;
import meridian.federation.membership.Quotas;
import meridian.federation.membership.Server;
import meridian.federation.membership.SignatureScheme;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.PublicKey;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.runtime.Cluster;
import meridian.tls.Pem;
import meridian.wire.ProcedureCodec;

/// Reads the `federation` section of a cluster file, and the keys that it adds to each node.
public final class FederationSection implements FederationFormat.SectionReader {
  /// A node's peer port is its client port plus this, unless the file names it.
  public static final int PEER_PORT_OFFSET = 2_000;

  private static final String KEY = FederationFormat.SECTION;

  private static final String KEY_PREFIX = "ed25519:";

  private final ConfigSection top;
  private final List<String> complaints;
  private final Map<String, List<Server>> serversByMember = new LinkedHashMap<>();
  private final Set<HostPort> addresses = new HashSet<>();
  private final SortedMap<String, Long> quotas = new TreeMap<>();
  private int lastNumber;

  FederationSection(ConfigSection top, List<String> complaints) {
    this.top = top;
    this.complaints = complaints;
  }

  /// Whether a cluster or an organization may have this name.
  public static boolean isName(String text) {
    return ClusterFile.NAME.matcher(text).matches();
  }

  @Override
  public void readNode(ConfigSection section, Optional<Cluster.Member> node) {
    Optional<String> member =
        section.required("member", "a node of a federation requires the name of its organization");
    Optional<PublicKey> key = publicKey(section);
    Optional<Long> chosenPort = section.number("peer-port", 1, HostPort.PORT_MAX);
    if (node.isEmpty() || member.isEmpty() || key.isEmpty()) {
      return;
    }
    Cluster.Member own = node.get();
    int peerPort = chosenPort.map(Long::intValue).orElse(own.port() + PEER_PORT_OFFSET);
    if (peerPort > HostPort.PORT_MAX
        || !addresses.add(own.address())
        || !addresses.add(new HostPort(own.host(), peerPort))) {
      section.addError(
          "peer-port",
          "ports %d and %d must be valid, and unique on %s: choose others"
              .formatted(own.port(), peerPort, own.host()));
    }
    serversByMember
        .computeIfAbsent(member.get(), _ -> new ArrayList<>())
        .add(
            new Server(own.id(), key.get(), own.region().name(), own.host(), own.port(), peerPort));
  }

  @Override
  public Optional<FederationFormat.Membership> read(
      String cluster, ConfigSection shards, List<Key> splits) {
    refuse(top, "leaders", "members lead in turn");
    refuse(top, "clocks", "no member trusts another's clock");
    refuse(top, "directory", "every member holds every shard");
    refuse(top, "ledger", "it always keeps a ledger");
    refuse(shards, "replicas", "every member holds every shard");
    try {
      return configuration(top.subsection(KEY), cluster, splits)
          .map(FederationSection::checked)
          .map(FederationKeys.Listed::new);
    } catch (InvalidChain invalid) {
      top.addError(KEY, String.valueOf(invalid.getMessage()));
      return Optional.empty();
    }
  }

  private static void refuse(ConfigSection section, String key, String why) {
    if (section.has(key)) {
      section.addError(key, "not supported in a federation, because " + why + ": remove this key");
    }
  }

  private Optional<Configuration> configuration(
      ConfigSection section, String cluster, List<Key> splits) {
    List<Member> members =
        section.subsections("members").stream()
            .flatMap(one -> member(one, rights(one)).stream())
            .toList();
    if (!section.subsections("learners").isEmpty()) {
      section.addError("learners", "learners need no entry: run `meridian learner --cluster FILE`");
    }
    List<Procedure> procedures =
        section.subsections("procedures").stream().flatMap(one -> procedure(one).stream()).toList();
    // The default never changes: it is part of the hash that identifies an existing federation.
    int rules =
        section
            .number("rules", Configuration.RULES_FIRST, Configuration.RULES_LATEST)
            .map(Long::intValue)
            .orElse(Configuration.RULES_FIRST);
    long partBytes = section.bytes("max-transaction-size", Configuration.PART_BYTES_DEFAULT);
    Optional<Long> commonQuota = quota(section);
    commonQuota.ifPresent(
        bytes -> members.forEach(member -> quotas.putIfAbsent(member.name(), bytes)));
    boolean hasTls = members.stream().anyMatch(member -> member.authority().size() > 0);
    List<PeerFederation> peers =
        section.subsections("peers").stream()
            .flatMap(
                one -> PeerSection.peer(one, quota(one).or(() -> commonQuota), hasTls).stream())
            .toList();
    String archive = section.text("archive", "whole");
    if (!List.of("whole", "dispersed").contains(archive)) {
      section.addError("archive", "expected whole or dispersed");
    }
    section.rejectUnknownKeys();
    serversByMember
        .keySet()
        .forEach(name -> top.addError("nodes", "'" + name + "' is not a member"));
    return complaints.isEmpty()
        ? Optional.of(
            new Configuration(
                cluster,
                0,
                rules,
                members,
                List.of(),
                procedures,
                splits,
                archive.equals("dispersed"),
                Math.clamp(partBytes, 0, Integer.MAX_VALUE),
                new Quotas(quotas),
                new Peers(peers)))
        : Optional.empty();
  }

  private Optional<Member> member(ConfigSection section, List<Key> writable) {
    Optional<String> name = section.required("name", "an organization requires a name");
    if (!name.stream().allMatch(FederationSection::isName)) {
      section.addError("name", "expected up to 63 letters, digits, '.', '_' or '-'");
    }
    Optional<PublicKey> key = publicKey(section);
    Value authority = authority(section);
    quota(section).ifPresent(bytes -> name.ifPresent(known -> quotas.put(known, bytes)));
    section.rejectUnknownKeys();
    List<Server> servers = name.map(serversByMember::remove).orElse(List.of());
    int number = ++lastNumber;
    return name.flatMap(
        known -> key.map(own -> new Member(number, known, own, authority, writable, servers)));
  }

  private static Optional<Long> quota(ConfigSection section) {
    return section.has("quota") ? Optional.of(section.bytes("quota", 1)) : Optional.empty();
  }

  private static Optional<PublicKey> publicKey(ConfigSection section) {
    String wanted =
        "expected ed25519: and 64 hexadecimal digits, as printed by `meridian federation init`";
    Optional<String> text = section.required("key", wanted);
    if (text.isPresent() && !text.get().matches(KEY_PREFIX + "\\p{XDigit}{64}")) {
      section.addError("key", wanted);
      return Optional.empty();
    }
    return text.map(
        valid ->
            new PublicKey(
                Value.wrap(HexFormat.of().parseHex(valid.substring(KEY_PREFIX.length())))));
  }

  /// Returns a member's CA certificates in DER, so that the formatting of their PEM file does not
  /// affect the configuration.
  private static Value authority(ConfigSection section) {
    var der = new ByteArrayOutputStream();
    if (section.has("authority")) {
      try {
        for (X509Certificate certificate :
            section
                .path("authority", "expected a certificate file")
                .map(Pem::certificates)
                .orElse(List.of())) {
          if (certificate.getBasicConstraints() < 0) {
            section.addError(
                "authority",
                "expected the organization's ca.crt, but this certificate is not an authority's");
          }
          der.writeBytes(certificate.getEncoded());
        }
      } catch (IllegalArgumentException | CertificateEncodingException invalid) {
        section.addError("authority", String.valueOf(invalid.getMessage()));
      }
    }
    return Value.wrap(der.toByteArray());
  }

  /// An organization's TLS authorities; none if they are malformed.
  public static List<X509Certificate> authorities(Member member) {
    try {
      return CertificateFactory.getInstance("X.509")
          .generateCertificates(new ByteArrayInputStream(member.authority().unsafeBytes()))
          .stream()
          .map(X509Certificate.class::cast)
          .toList();
    } catch (CertificateException malformed) {
      return List.of();
    }
  }

  private static List<Key> rights(ConfigSection member) {
    return Stream.concat(prefixes(member).stream(), SqlRights.read(member).stream()).toList();
  }

  private static List<Key> prefixes(ConfigSection section) {
    // Require a YAML list: a stray comma in a single value would add the empty prefix, which allows
    // every key.
    if (section.raw("write").filter(Yaml.Text.class::isInstance).isPresent()) {
      section.addError("write", "expected a list like [acme/, sql]");
    }
    List<Key> prefixes = new ArrayList<>(PeerSection.rights(section));
    for (String text : section.texts("write")) {
      try {
        Key prefix = text.equals("*") ? Key.EMPTY : SplitSyntax.key(text);
        if (!text.equals("*") && Limits.complaintAbout(prefix).isPresent()) {
          section.addError(
              "write",
              "expected prefixes of 1 to "
                  + Limits.KEY_BYTES_MAX
                  + " bytes, or \"*\" for all keys");
        }
        prefixes.add(prefix);
      } catch (IllegalArgumentException invalid) {
        section.addError("write", String.valueOf(invalid.getMessage()));
      }
    }
    return prefixes;
  }

  private static Optional<Procedure> procedure(ConfigSection section) {
    Optional<Path> file = section.path("file", "a procedure requires the file with its text");
    List<Key> writable = prefixes(section);
    section.rejectUnknownKeys();
    if (file.isEmpty()) {
      return Optional.empty();
    }
    try {
      String source = Yaml.read(file.get()).replace("\r\n", "\n").strip();
      var parsed = meridian.program.Procedure.parse(source);
      ProcedureCodec.complaint(parsed).ifPresent(why -> section.addError("file", why.message()));
      if (parsed.program().expiresKeys()) {
        section.addError("file", "expiring keys are not supported in a federation");
      }
      return Optional.of(new Procedure(parsed.name(), Value.utf8(source), writable));
    } catch (IOException unreadable) {
      section.addError("file", file.get() + ": " + ClusterFile.explain(unreadable));
    } catch (IllegalArgumentException invalid) {
      section.addError("file", file.get() + ": " + invalid.getMessage());
    }
    return Optional.empty();
  }

  private static Configuration checked(Configuration configuration) {
    var _ = configuration.hash(); // fails if the encoding is too large
    configuration
        .weakKey(SignatureScheme.ED25519)
        .ifPresent(
            key -> {
              throw new InvalidChain(
                  key + " is weak or mistyped: copy it again from `meridian federation init`");
            });
    List<Member> all =
        Stream.concat(configuration.members().stream(), configuration.learners().stream()).toList();
    boolean needsTls =
        all.stream().anyMatch(member -> member.authority().size() > 0 || !isOnLoopback(member));
    Set<java.security.PublicKey> seen = new HashSet<>();
    for (Member member : all) {
      List<X509Certificate> authorities = authorities(member);
      CodecSupport.require(
          !needsTls || !authorities.isEmpty(),
          member.name()
              + " has no authority: all organizations need one, unless none has one and all nodes are on loopback");
      CodecSupport.require(
          authorities.stream().map(X509Certificate::getPublicKey).distinct().allMatch(seen::add),
          member.name() + " has the authority of another organization: give each its own");
      CodecSupport.require(
          member.servers().size() <= configuration.shards().size(),
          member.name() + " has a server without a shard: add shards, or remove servers");
    }
    return configuration;
  }

  private static boolean isOnLoopback(Member member) {
    return member.servers().stream()
        .allMatch(server -> new HostPort(server.host(), server.port()).isLoopback());
  }
}
