package meridian.tls;

import io.vertx.core.buffer.Buffer;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The certificates of a process while it runs: they are read again when their files change. New
/// connections have what is in the files then. Open ones stay for as long as their peer is trusted.
/// Any thread may call.
public final class Certificates {
  private static final System.Logger LOG = System.getLogger("meridian.tls");

  /// Between two looks.
  private static final long PAUSE_NANOS = 900_000_000L;

  private static final Duration REMINDER_PAUSE = Duration.ofDays(1);

  private final OpenConnections connections = new OpenConnections(this::lookAtTrust);
  private final TlsFiles files;
  private final Function<Credentials, Optional<String>> complaint;
  private volatile Credentials current;

  /// The files that are in use, or nothing if only their revocation list is.
  private List<Buffer> accepted;

  /// What the last look has found, and when it was.
  private List<Buffer> seen;

  private long lookedNanos = System.nanoTime();

  /// What was wrong at the last look, so that it is said once.
  private volatile String trouble = "";

  /// The last warning about expiry, and when it was logged.
  private String reminder = "";

  private Instant remindedAt = Instant.MIN;

  private Certificates(TlsFiles files, Function<Credentials, Optional<String>> complaint) {
    this.files = files;
    this.complaint = complaint;
    this.seen = Credentials.contents(files);
    this.accepted = seen;
    this.current = checked(new Credentials(files, seen, connections), complaint);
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
    var certificates = new Certificates(files, complaint);
    certificates.remind();
    return certificates;
  }

  private static Credentials checked(
      Credentials read, Function<Credentials, Optional<String>> complaint) {
    complaint
        .apply(read)
        .ifPresent(
            wrong -> {
              throw new IllegalArgumentException(wrong);
            });
    read.warning().ifPresent(warning -> LOG.log(Level.WARNING, warning));
    return read;
  }

  /// Who may take part, as far as this process's own certificate says which cluster it is in.
  public Membership membership() {
    return new Membership(current.identity().map(Identity::cluster).orElse(""));
  }

  /// What new connections are to have.
  public Credentials current() {
    return current;
  }

  /// What an operator has to act on: a certificate that expires soon, or files that were rejected.
  public Optional<String> warning() {
    String rejected = trouble;
    return rejected.isEmpty()
        ? expiryWarning()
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
        LOG.log(Level.WARNING, "new certificates are not used, the old ones stay: {0}", why);
      }
    }
    remind();
  }

  private void accept(List<Buffer> found) {
    Credentials read;
    try {
      read = checked(new Credentials(files, found, connections), complaint);
    } catch (IllegalArgumentException unusable) {
      addRevocations(found.getLast());
      throw unusable;
    }
    long lost = current.verifier().revokedCountBeyond(read.verifier());
    if (lost > 0) {
      LOG.log(
          Level.WARNING,
          "{0} is missing or has lost {1} of its entries: those certificates are no longer revoked",
          TlsFiles.revocationsOf(files.ca().orElseThrow()),
          lost);
    }
    current = read;
    accepted = found;
    LOG.log(Level.INFO, "new certificates are in use: {0}", current);
  }

  /// A revocation must not wait for the other files to be usable: the list may even revoke this
  /// process's own certificate. A list that lacks earlier entries may be another cluster's.
  private void addRevocations(Buffer list) {
    if (list.equals(current.contents().getLast())) {
      return;
    }
    List<Buffer> contents = new ArrayList<>(current.contents());
    contents.set(contents.size() - 1, list);
    try {
      var read = new Credentials(files, contents, connections);
      if (current.verifier().revokedCountBeyond(read.verifier()) == 0) {
        current = read;
        accepted = List.of();
        LOG.log(Level.INFO, "the new revocation list is in use");
      }
    } catch (IllegalArgumentException alsoUnusable) {
      // The caller reports why the files are unusable.
    }
  }
}
