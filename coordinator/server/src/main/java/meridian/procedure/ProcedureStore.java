package meridian.procedure;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.directory.Refused;
import meridian.directory.Watched;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Limits;
import meridian.program.Procedure;
import meridian.program.Signature;
import meridian.wire.ProcedureCodec;

/// The procedures of a cluster, kept among the directory's keys. Those that were asked for lately
/// are known here at once, as they were a second ago at most.
///
/// Methods that are not said to answer at once wait for the directory, and throw a
/// [meridian.client.MeridianException] if that cannot be reached.
final class ProcedureStore implements AutoCloseable {
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int KNOWN_MAX = 1_000;

  /// So long after a client has last asked for a procedure, the node stops looking for changes.
  private static final long INTEREST_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// @param version 0 for the newest
  private record Wanted(String name, int version) {}

  /// What a procedure was when so many changes had been made.
  private record Found(Optional<Procedure> procedure, long changes, long askedNanos) {}

  private final Supplier<Database> directory;
  private final Watched<Long> changes;
  private final Cache<Wanted, Found> known = Caffeine.newBuilder().maximumSize(KNOWN_MAX).build();
  private volatile long wantedNanos = System.nanoTime() - INTEREST_NANOS;

  ProcedureStore(Supplier<Database> directory) {
    this.directory = directory;
    this.changes =
        new Watched<>(
            ProcedureRows.CHANGES,
            (tx, count) -> count,
            directory,
            () -> System.nanoTime() - wantedNanos < INTEREST_NANOS,
            count -> {});
    changes.start();
  }

  /// A procedure, if it is known here; at once.
  ///
  /// @param version 0 for the newest
  Optional<Procedure> known(String name, int version) {
    wantedNanos = System.nanoTime();
    return Optional.ofNullable(known.getIfPresent(new Wanted(name, version)))
        .filter(this::isFresh)
        .flatMap(Found::procedure);
  }

  /// Whether it was read or confirmed lately, and no later change is known.
  private boolean isFresh(Found found) {
    boolean isRecent =
        System.nanoTime() - found.askedNanos() < FRESH_NANOS
            || changes.sinceHeard().filter(age -> age.toNanos() < FRESH_NANOS).isPresent();
    return isRecent && found.changes() >= changes.current().orElse(0L);
  }

  /// A procedure as it is now.
  Procedure find(String name, int version) throws Refused {
    checkName(name, version);
    long askedNanos = System.nanoTime();
    Found found =
        directory
            .get()
            .read(
                ReadOptions.STRICT,
                tx ->
                    new Found(
                        ProcedureRows.find(tx, name, version),
                        ProcedureRows.changes(tx),
                        askedNanos));
    Procedure procedure = found.procedure().orElseThrow(() -> unknown(name, version));
    // Threads may ask at the same time, and what was read later counts.
    known
        .asMap()
        .merge(
            new Wanted(name, version),
            found,
            (old, now) -> now.changes() >= old.changes() ? now : old);
    return procedure;
  }

  List<Signature> list() {
    return directory.get().read(ReadOptions.STRICT, ProcedureRows::list);
  }

  /// Keeps a procedure, unless the newest under its name does the same.
  ///
  /// @return the same with its version
  Procedure create(Procedure procedure) throws Refused {
    Optional<Complaint> complaint = ProcedureCodec.complaint(procedure);
    if (complaint.isPresent()) {
      throw new Refused(complaint.get().reason(), complaint.get().message());
    }
    Procedure kept =
        directory
            .get()
            .<Procedure, Refused>transact(
                tx -> {
                  Optional<Procedure> newest =
                      ProcedureRows.find(tx, procedure.name(), 0).filter(procedure::isSameAs);
                  if (newest.isPresent()) {
                    return newest.get();
                  }
                  if (ProcedureRows.list(tx).size() >= Limits.PROCEDURES_MAX) {
                    throw new Refused(
                        ErrorReason.LIMIT_EXCEEDED,
                        "the cluster stores %d versions of procedures, which is the limit: remove old ones"
                            .formatted(Limits.PROCEDURES_MAX));
                  }
                  return ProcedureRows.add(tx, procedure);
                });
    changes.look();
    return kept;
  }

  /// Takes a version away.
  ///
  /// @param version 0 for all
  /// @return what is gone
  List<Signature> remove(String name, int version) throws Refused {
    checkName(name, version);
    List<Signature> gone =
        directory
            .get()
            .<List<Signature>, Refused>transact(
                tx -> {
                  List<Signature> kept =
                      ProcedureRows.list(tx, name).stream()
                          .filter(one -> version == 0 || one.version() == version)
                          .toList();
                  if (kept.isEmpty()) {
                    throw unknown(name, version);
                  }
                  kept.forEach(one -> ProcedureRows.remove(tx, one));
                  return kept;
                });
    changes.look();
    return gone;
  }

  /// The directory need not be asked for what can never be there.
  private static void checkName(String name, int version) throws Refused {
    if (!Procedure.isName(name)) {
      throw unknown(name, version);
    }
  }

  private static Refused unknown(String name, int version) {
    return new Refused(
        ErrorReason.NOT_FOUND,
        version == 0
            ? "there is no procedure '%s': create it, or list the existing procedures"
                .formatted(name)
            : "there is no version %d of a procedure '%s': list the existing versions"
                .formatted(version, name));
  }

  @Override
  public void close() {
    changes.close();
  }
}
