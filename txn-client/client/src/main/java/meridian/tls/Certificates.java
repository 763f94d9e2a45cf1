package meridian.tls;

import io.vertx.core.buffer.Buffer;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/// The certificates of a running process, reloaded when their files change. New connections use the
/// latest ones. Open connections last as long as their peer is trusted. A revocation is never
/// undone, even if its list changes or disappears. Thread-safe.
public final class Certificates {
  private static final System.Logger LOG = System.getLogger("meridian.tls");

  /// The warnings about key files that this process has logged. A command that waits for a server
  /// opens the same files for each attempt.
  private static final Set<String> KEY_WARNINGS = ConcurrentHashMap.newKeySet();

  /// The minimum interval between two checks of the files.
  private static final long PAUSE_NANOS = 900_000_000L;

  private static final Duration REMINDER_PAUSE = Duration.ofDays(1);

  private final OpenConnections connections = new OpenConnections(this::refreshTrust);
  private final TlsFiles files;
  private final Function<Credentials, Optional<String>> complaint;
  private volatile Credentials current;

  /// The file contents from which the current credentials were loaded. Cleared when revocations
  /// from newer files are added, since the credentials then no longer match these contents.
  private List<Buffer> accepted;

  /// The file contents at the last check, and the time of that check.
  private List<Buffer> seen;

  private long checkedNanos = System.nanoTime();

  /// The error of the last check, kept so that it is logged only once.
  private volatile String reloadError = "";

  /// The last warning about expiry, and when it was logged.
  private String reminder = "";

  private Instant remindedAt = Instant.MIN;

  /// The contents of each file when it was last searched for revocation lists.
  private final Map<Path, Buffer> searched = new HashMap<>();

  /// The store for revocations, the number saved, and the error of the last attempt to save.
  private Consumer<Revoked> store = revoked -> {};

  private int savedCount;
  private volatile String unsaved = "";

  private Certificates(
      TlsFiles files, Revoked earlier, Function<Credentials, Optional<String>> complaint) {
    this.files = files;
    this.complaint = complaint;
    this.seen = Credentials.contents(files);
    this.accepted = seen;
    this.current = checked(seen, earlier);
  }

  /// Loads the certificates.
  ///
  /// @throws IllegalArgumentException if a file is unusable; the message names the file and the
  ///   problem
  public static Certificates open(TlsFiles files) {
    return open(files, any -> Optional.empty());
  }

  /// Loads the certificates, with an additional check.
  ///
  /// @param complaint returns an error message for unacceptable credentials, now and on each reload
  /// @throws IllegalArgumentException if a file is unusable; the message names the file and the
  ///   problem
  public static Certificates open(
      TlsFiles files, Function<Credentials, Optional<String>> complaint) {
    return open(files, Revoked.NONE, complaint);
  }

  /// Loads the certificates of a process that has [saved][#saveRevocationsWith] revocations in an
  /// earlier run.
  public static Certificates open(
      TlsFiles files, Revoked earlier, Function<Credentials, Optional<String>> complaint) {
    var certificates = new Certificates(files, earlier, complaint);
    certificates.remind();
    return certificates;
  }

  private Credentials checked(List<Buffer> contents, Revoked earlier) {
    var read = new Credentials(files, contents, earlier, connections);
    complaint
        .apply(read)
        .ifPresent(
            wrong -> {
              throw new IllegalArgumentException(wrong);
            });
    read.warning().filter(KEY_WARNINGS::add).ifPresent(warning -> LOG.log(Level.WARNING, warning));
    if (read.unlistedCount() > 0) {
      LOG.log(
          Level.WARNING,
          "{0} is missing or has lost {1} of its entries: those certificates stay revoked here, but"
              + " a new node would accept them until they expire; restore the file",
          TlsFiles.revocationsOf(files.ca().orElseThrow()),
          read.unlistedCount());
    }
    return read;
  }

  /// Passes all revocations to `store`, now and whenever more are added. If it throws, the next
  /// check of the files retries.
  public synchronized void saveRevocationsWith(Consumer<Revoked> store) {
    this.store = store;
    savedCount = 0;
    save(current);
  }

  private void save(Credentials credentials) {
    if (credentials.revokedCount() == savedCount) {
      return;
    }
    try {
      store.accept(credentials.verifier().revoked());
      savedCount = credentials.revokedCount();
      unsaved = "";
    } catch (RuntimeException failure) {
      String why = "revocations are in force but not saved: " + failure.getMessage();
      if (!why.equals(unsaved)) {
        unsaved = why;
        LOG.log(Level.WARNING, why);
      }
    }
  }

  private void use(Credentials next) {
    save(next);
    current = next;
  }

  /// Adds revocations that are in no file of this process, and returns all.
  public synchronized Revoked revoke(Revoked more) {
    Credentials next = current.revoking(more);
    if (next.revokedCount() > current.revokedCount()) {
      use(next);
      accepted = List.of();
    }
    return current.verifier().revoked();
  }

  /// Returns the membership check for the cluster named in this process's certificate.
  public Membership membership() {
    return new Membership(current.identity().map(Identity::cluster).orElse(""));
  }

  /// Returns the credentials for new connections.
  public Credentials current() {
    return current;
  }

  public TlsFiles files() {
    return files;
  }

  /// Returns a warning for the operator, if any: rejected files, a certificate that expires soon,
  /// or unsaved revocations.
  public Optional<String> warning() {
    String rejected = reloadError;
    return rejected.isEmpty()
        ? expiryWarning().or(() -> Optional.of(unsaved).filter(why -> !why.isEmpty()))
        : Optional.of("new certificates are not used: " + rejected);
  }

  private Optional<String> expiryWarning() {
    return current.expiry().flatMap(expiry -> expiry.warning(Instant.now()));
  }

  private synchronized void remind() {
    Instant now = Instant.now();
    String warning = expiryWarning().orElse("");
    if (!warning.isEmpty()
        && (!warning.equals(reminder) || now.isAfter(remindedAt.plus(REMINDER_PAUSE)))) {
      reminder = warning;
      remindedAt = now;
      LOG.log(Level.WARNING, warning);
    }
  }

  private PeerTrustManager refreshTrust() {
    look();
    return current.verifier();
  }

  /// Reloads changed files, at most about once per second. The files are written one after another,
  /// so a change is accepted only when two consecutive checks find the same contents. Unusable
  /// files are logged, and the old certificates stay in use.
  public synchronized void look() {
    long now = System.nanoTime();
    if (now - checkedNanos < PAUSE_NANOS) {
      return;
    }
    checkedNanos = now;
    addRevocations();
    try {
      List<Buffer> found = Credentials.contents(files);
      boolean isSettled = found.equals(seen);
      seen = found;
      if (isSettled && !found.equals(accepted)) {
        accept(found);
      }
      if (isSettled) {
        reloadError = "";
      }
    } catch (IllegalArgumentException unusable) {
      String why = String.valueOf(unusable.getMessage());
      if (!why.equals(reloadError)) {
        reloadError = why;
        LOG.log(Level.WARNING, "new certificates are not used; keeping the old ones: {0}", why);
      }
    }
    remind();
  }

  private void accept(List<Buffer> found) {
    use(checked(found, current.verifier().revoked()));
    accepted = found;
    LOG.log(Level.INFO, "new certificates are in use: {0}", current);
  }

  /// Loads new revocations independently of the certificate reload, because they must take effect
  /// even if that reload fails. In particular, the reload fails when the new list revokes this
  /// process's own certificate.
  private void addRevocations() {
    Path ca = files.ca().orElseThrow();
    Credentials next = current;
    for (Path file : List.of(ca, TlsFiles.revocationsOf(ca))) {
      try {
        Buffer content = Pem.bytesIfAny(file);
        if (!content.equals(searched.put(file, content))) {
          next = next.revoking(Revoked.in(Pem.revocationListsAmongOthers(file, content)));
        }
      } catch (IllegalArgumentException unusable) {
        // The caller reads the same file, and reports why it is unusable.
      }
    }
    boolean hasMore = next.revokedCount() > current.revokedCount();
    use(next);
    if (hasMore) {
      accepted = List.of();
      LOG.log(Level.INFO, "the new revocation list is in use");
    }
  }
}
