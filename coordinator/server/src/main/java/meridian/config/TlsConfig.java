package meridian.config;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongPredicate;
import meridian.model.NodeId;
import meridian.storage.StoreUnusable;
import meridian.storage.lmdb.DataDirectory;
import meridian.tls.Certificates;
import meridian.tls.Credentials;
import meridian.tls.Membership;
import meridian.tls.Revoked;
import meridian.tls.TlsFiles;

/// The TLS settings of a process's ports.
///
/// @param certificates empty if TLS is disabled
/// @param health whether the health address also uses TLS
public record TlsConfig(Optional<Certificates> certificates, boolean health) {
  /// TLS is disabled.
  public static final TlsConfig NONE = new TlsConfig(Optional.empty(), false);

  public static final String FILES = "tls";
  public static final String HEALTH = "health-tls";

  /// The file in a data directory with every revocation that its server has loaded.
  private static final String REVOKED = "REVOKED";

  /// Reads the certificates, which must be valid for this process.
  ///
  /// @param cluster empty if the cluster file is invalid
  /// @param region empty if the region could not be determined
  static TlsConfig read(
      ConfigSection top,
      Optional<ClusterFile> cluster,
      Optional<String> region,
      Optional<NodeId> node,
      Optional<Path> data) {
    boolean health = top.flag(HEALTH, false);
    String told = top.joined(FILES);
    if (cluster.isEmpty() || region.isEmpty()) {
      return NONE;
    }
    try {
      TlsFiles files = TlsFiles.parse(told, top.folder(FILES));
      if (files.isNone()) {
        if (health) {
          top.addError(HEALTH, "TLS requires certificates: specify them with " + FILES);
        }
        return NONE;
      }
      long own = node.orElse(NodeId.NONE).number();
      long replaced =
          data.flatMap(JoinRecord::of).map(joined -> joined.replaces().number()).orElse(own);
      // Peers check the key of a joined server instead of its certificate's number (rule I12).
      boolean hasJoinedWithKey =
          data.flatMap(JoinRecord::of).isPresent() && data.flatMap(JoinRecord::key).isPresent();
      Certificates certificates =
          Certificates.open(
              files,
              data.map(TlsConfig::savedIn).orElse(Revoked.NONE),
              read ->
                  complaint(
                      read,
                      cluster.get().name(),
                      region.get(),
                      named -> named == own || named == replaced || hasJoinedWithKey));
      return new TlsConfig(Optional.of(certificates), health);
    } catch (IllegalArgumentException wrong) {
      top.addError(FILES, String.valueOf(wrong.getMessage()));
      return NONE;
    }
  }

  private static Revoked savedIn(Path data) {
    try {
      return DataDirectory.readFile(data, REVOKED).map(Revoked::parse).orElse(Revoked.NONE);
    } catch (StoreUnusable unreadable) {
      throw new IllegalArgumentException(unreadable.getMessage(), unreadable);
    } catch (IllegalArgumentException damaged) {
      throw new IllegalArgumentException(
          "%s is damaged (%s): check that the revocation list is complete, then delete this file"
              .formatted(data.resolve(REVOKED), damaged.getMessage()),
          damaged);
    }
  }

  /// Stores loaded revocations in the data directory, so that they survive a restart without the
  /// revocation list. The caller must hold the directory's lock.
  public void saveRevocationsIn(Path data) {
    certificates.ifPresent(
        ours ->
            ours.saveRevocationsWith(all -> DataDirectory.writeFile(data, REVOKED, all.toText())));
  }

  /// Returns why this process's certificate is unusable, if it is. Peers would reject it for the
  /// same reason, but report that only in their own logs.
  private static Optional<String> complaint(
      Credentials read, String cluster, String region, LongPredicate mayName) {
    if (read.own().isEmpty()) {
      return Optional.of("this process requires its own certificate: specify cert and key as well");
    }
    return new Membership(cluster)
        .complaintAboutNode(read.own().get().chain().getFirst(), region, mayName)
        .or(read::complaintAboutOwn)
        .or(read::complaintAboutOwnAsServer)
        .map(what -> "the certificate " + what);
  }
}
