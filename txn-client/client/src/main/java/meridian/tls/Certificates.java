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
import java.util.function.Consumer;
import java.util.function.Function;

/// The certificates of a process while it runs: they are read again when their files change. New
/// connections have what is in the files then. Open ones stay for as long as their peer is trusted.
/// A revocation is never undone, whatever happens to its list. Any thread may call.
public final class Certificates {
  private static final System.Logger LOG = System.getLogger("meridian.tls");

  /// Between two looks.
  private static final long PAUSE_NANOS = 900_000_000L;

  private static final Duration REMINDER_PAUSE = Duration.ofDays(1);

  private final OpenConnections connections = new OpenConnections(this::lookAtTrust);
  private final TlsFiles files;
  private final Function<Credentials, Optional<String>> complaint;
  private volatile Credentials current;

  /// The files that are in use, or nothing if revocations from newer ones have been added.
  private List<Buffer> accepted;

  /// What the last look has found, and when it was.
  private List<Buffer> seen;

  private long lookedNanos = System.nanoTime();

  /// What was wrong at the last look, so that it is said once.
  private volatile String trouble = "";

  /// The last warning about expiry, and when it was logged.
  private String reminder = "";

  private Instant remindedAt = Instant.MIN;

  /// What each file that may hold revocation lists held when its lists were last read.
  private final Map<Path, Buffer> searched = new HashMap<>();

  /// Where revocations are saved, how many are there, and why the last attempt failed.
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

  /// Reads them for the first time.
  ///
  /// @throws IllegalArgumentException with the file and what is wrong with it
  public static Certificates open(TlsFiles files) {
    return open(files, any -> Optional.empty());
  }

  /// Reads them for the first time.
  ///
  /// @param complaint what else would be wrong with some, now or later
  /// @throws IllegalArgumentException with the file and what is wrong with it
  public static Certificates open(
      TlsFiles files, Function<Credentials, Optional<String>> complaint) {
    return open(files, Revoked.NONE, complaint);
  }

  /// The same, for a process that has [saved][#saveRevocationsWith] revocations in an earlier run.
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
    read.warning().ifPresent(warning -> LOG.log(Level.WARNING, warning));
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

  /// Hands all revocations to `store`, now and whenever there are more. If it throws, the next look
  /// tries again.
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

  /// Who may take part, as far as this process's own certificate says which cluster it is in.
  public Membership membership() {
    return new Membership(current.identity().map(Identity::cluster).orElse(""));
  }

  /// What new connections are to have.
  public Credentials current() {
    return current;
  }

  public TlsFiles files() {
    return files;
  }

  /// What an operator has to act on: a certificate that expires soon, or files that were rejected.
  public Optional<String> warning() {
    String rejected = trouble;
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

  private Trust lookAtTrust() {
    look();
    return current.verifier();
  }

  /// Looks at the files unless that was done a moment ago, and takes over what has changed there.
  /// They are written one after the other, so that a change counts once two looks have found the
  /// same. What cannot be used is said, and the old ones stay.
  public synchronized void look() {
    long now = System.nanoTime();
    if (now - lookedNanos < PAUSE_NANOS) {
      return;
    }
    lookedNanos = now;
    addRevocations();
    try {
      List<Buffer> found = Credentials.contents(files);
      boolean isSettled = found.equals(seen);
      seen = found;
      if (isSettled && !found.equals(accepted)) {
        accept(found);
      }
      if (isSettled) {
        trouble = "";
      }
    } catch (IllegalArgumentException unusable) {
      String why = String.valueOf(unusable.getMessage());
      if (!why.equals(trouble)) {
        trouble = why;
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

  /// A revocation must not wait for the other files to be usable: the list may even revoke this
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
