package meridian.federation.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import meridian.config.ClusterFile;
import meridian.config.ConfigSection;
import meridian.config.Yaml;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.audit.ConfigurationHistory;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.PeerFederation;
import meridian.federation.membership.Roster;
import meridian.federation.membership.SignatureScheme;
import meridian.ledger.format.InvalidChain;
import meridian.model.Key;
import meridian.model.PeerKeys;

/// Reads the keys of a cluster file that concern peer federations.
final class PeerSection {
  /// The files of the peers that are being read. A peer's file may name peers too.
  private static final ScopedValue<List<Path>> READING = ScopedValue.newInstance();

  private PeerSection() {}

  /// Reads an item of `federation.peers`.
  static Optional<PeerFederation> peer(
      ConfigSection section, Optional<Long> quota, boolean hasTls) {
    Optional<Path> file = section.path("cluster", "a peer requires its original cluster file");
    Optional<Path> head =
        section.has("head") ? section.path("head", "expected a file") : Optional.empty();
    section.rejectUnknownKeys();
    try {
      return file.map(path -> firstConfiguration(path, hasTls))
          .map(
              first ->
                  new PeerFederation(
                      first.hash(),
                      Roster.of(head.flatMap(path -> latestIn(path, first, section)).orElse(first)),
                      quota));
    } catch (IllegalArgumentException invalid) {
      section.addError("cluster", String.valueOf(invalid.getMessage()));
      return Optional.empty();
    }
  }

  private static Optional<Configuration> latestIn(
      Path head, Configuration first, ConfigSection section) {
    try {
      CodecSupport.require(
          Files.size(head) <= ConfigurationHistory.FILE_BYTES_MAX, "it is too large for a head");
      var history = new ConfigurationHistory(first, SignatureScheme.ED25519);
      return Optional.of(
          CertifiedHeads.decode(Files.readAllBytes(head), history).lineage().latest());
    } catch (IOException unreadable) {
      section.addError("head", head + ": " + ClusterFile.explain(unreadable));
    } catch (InvalidChain invalid) {
      section.addError("head", head + ": " + invalid.getMessage());
    }
    return Optional.empty();
  }

  private static Configuration firstConfiguration(Path file, boolean hasTls) {
    Path absolute = file.toAbsolutePath().normalize();
    List<Path> outer = READING.orElse(List.of());
    if (outer.contains(absolute)) {
      throw new IllegalArgumentException(
          "original cluster files cannot name each other: name one peer in a copy, and approve that");
    }
    Configuration first =
        ScopedValue.where(READING, Stream.concat(outer.stream(), Stream.of(absolute)).toList())
            .call(() -> FederatedConfig.configurationIn(file));
    if (hasTls != first.members().getFirst().authority().size() > 0) {
      throw new IllegalArgumentException("both federations must use TLS, or neither");
    }
    return first;
  }

  /// Returns the prefixes that the keys `send` and `consume` of a member or procedure grant.
  static List<Key> rights(ConfigSection section) {
    List<Key> prefixes = new ArrayList<>(rights(section, "send", PeerKeys::outgoing));
    prefixes.addAll(rights(section, "consume", PeerKeys::consumable));
    return prefixes;
  }

  private static List<Key> rights(
      ConfigSection section, String right, BiFunction<String, Key, Key> prefixOf) {
    List<Key> prefixes = new ArrayList<>();
    // A stray comma in a single value must not grant more than was meant.
    if (section.raw(right).filter(Yaml.Text.class::isInstance).isPresent()) {
      section.addError(right, "expected a list like [bank/acme/]");
    }
    for (String text : section.texts(right)) {
      String[] parts = text.split("/", 2);
      if (parts.length == 2 && FederationSection.isName(parts[0])) {
        prefixes.add(prefixOf.apply(parts[0], Key.utf8(parts[1])));
      } else {
        section.addError(right, "expected a peer, a slash and a prefix of names, like bank/acme/");
      }
    }
    return prefixes;
  }
}
