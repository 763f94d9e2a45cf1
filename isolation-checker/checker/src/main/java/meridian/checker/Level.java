package meridian.checker;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// An isolation level: a test that every transaction of one execution must pass.
///
/// The tests are those of Crooks, Pu, Alvisi and Clement, "Seeing is Believing: A Client-Centric
/// Specification of Database Isolation" (PODC 2017). An *execution* orders the committed
/// transactions; each takes the state before it, its *parent state*, to the one after it. A read's
/// *read states* are the states, up to the parent state, that hold the value it returned. A state
/// is *complete* for a transaction if all of its reads could have read there.
///
/// Each level's [#source] says where its definition comes from, since not all follow the paper.
public enum Level {
  READ_UNCOMMITTED(
      "read-uncommitted",
      "Always passes.",
      "Crooks et al. 2017. Elle's PL-1, which forbids cyclic writes (G0), is stronger."),

  READ_COMMITTED(
      "read-committed",
      "PREREAD: every read has a read state, so what it returned was committed before, and final.",
      "Crooks et al. 2017. Biswas and Enea's read committed is stronger: it orders a"
          + " transaction's reads."),

  READ_ATOMIC(
      "read-atomic",
      "PREREAD, and a reader of one write of a transaction reads no state from before it for any"
          + " other key that it wrote.",
      "Crooks et al. 2017, over all pairs of reads. Biswas and Enea add session order."),

  CAUSAL(
      "causal",
      "PREREAD, sessions are in order, and if T' causally precedes T (by sessions and reads,"
          + " transitively), then no read of T is from a state that a write of T' had replaced.",
      "A state-based wording of Biswas and Enea, \"On the Complexity of Checking Transactional"
          + " Consistency\" (OOPSLA 2019), axiom CC. Crooks's own causal level lets each session"
          + " have an execution of its own."),

  PARALLEL_SNAPSHOT(
      "parallel-snapshot",
      "PREREAD, and if T' precedes T (it was read by T or wrote a key before T did, transitively),"
          + " then no read of T is from a state that a write of T' had replaced.",
      "Crooks et al. 2017, equal to Adya's PL-2+. It has no session order, hence is not above"
          + " causal."),

  SNAPSHOT(
      "snapshot",
      "Some state, the snapshot, is complete, and no key that T writes changed between it and the"
          + " parent state.",
      "Crooks et al. 2017, Adya's snapshot isolation."),

  SESSION_SNAPSHOT(
      "session-snapshot",
      "Snapshot, and the snapshot includes what the session did before.",
      "The logical part of Strong Session SI (Daudjee and Salem, VLDB 2006): commit and start times"
          + " do not constrain it."),

  STRONG_SNAPSHOT(
      "strong-snapshot",
      "Session snapshot, and the snapshot includes all that completed before T was invoked.",
      "The logical part of Strong SI (Daudjee and Salem, VLDB 2006): start and commit are what the"
          + " client saw."),

  SERIALIZABLE(
      "serializable",
      "The parent state is complete: every read is of the state just before T.",
      "Crooks et al. 2017. In dbcop, PolySI and Cobra the word includes session order."),

  SESSION_SERIALIZABLE(
      "session-serializable",
      "Serializable, and sessions are in order.",
      "Strong session serializability (Daudjee and Salem, ICDE 2004)."),

  STRICT_SERIALIZABLE(
      "strict-serializable",
      "Session serializable, and T is after all that completed before it was invoked.",
      "Crooks et al. 2017. Session order is part of real time; we ask for it even where a history"
          + " has no times.");

  private final String label;
  private final String definition;
  private final String source;

  Level(String label, String definition, String source) {
    this.label = label;
    this.definition = definition;
    this.source = source;
  }

  /// The name that users write and reports show.
  public String label() {
    return label;
  }

  /// The commit test, in words.
  public String definition() {
    return definition;
  }

  /// Where the definition comes from, and which tools use the same name for something else.
  public String source() {
    return source;
  }

  /// The levels that this one implies directly. Reflexive and transitive closure: `implies`.
  public Set<Level> covers() {
    return switch (this) {
      case READ_UNCOMMITTED -> EnumSet.noneOf(Level.class);
      case READ_COMMITTED -> EnumSet.of(READ_UNCOMMITTED);
      case READ_ATOMIC -> EnumSet.of(READ_COMMITTED);
      case CAUSAL, PARALLEL_SNAPSHOT -> EnumSet.of(READ_ATOMIC);
      case SNAPSHOT -> EnumSet.of(PARALLEL_SNAPSHOT);
      case SESSION_SNAPSHOT -> EnumSet.of(SNAPSHOT, CAUSAL);
      case STRONG_SNAPSHOT -> EnumSet.of(SESSION_SNAPSHOT);
      case SERIALIZABLE -> EnumSet.of(SNAPSHOT);
      case SESSION_SERIALIZABLE -> EnumSet.of(SERIALIZABLE, SESSION_SNAPSHOT);
      case STRICT_SERIALIZABLE -> EnumSet.of(SESSION_SERIALIZABLE, STRONG_SNAPSHOT);
    };
  }

  /// Whether every history that satisfies this level satisfies the other.
  public boolean implies(Level other) {
    return (IMPLIED[code()] >> other.code() & 1) != 0;
  }

  /// For each level, a bit mask of the levels that it implies. Precomputed, because commit tests
  /// consult it for every transaction.
  private static final int[] IMPLIED = Arrays.stream(values()).mapToInt(Level::implied).toArray();

  private int implied() {
    return covers().stream().mapToInt(Level::implied).reduce(1 << code(), (a, b) -> a | b);
  }

  /// Whether the level requires a session to see its own earlier transactions.
  public boolean ordersSessions() {
    return implies(CAUSAL);
  }

  /// Whether the level requires a transaction to see all that completed before it started.
  public boolean ordersRealTime() {
    return implies(STRONG_SNAPSHOT);
  }

  /// The level with this name; other tools' names for the same level are understood too.
  public static Optional<Level> named(String name) {
    var normal = normal(name);
    var own = Arrays.stream(values()).filter(level -> level.label.equals(normal)).findFirst();
    return own.or(() -> alias(normal));
  }

  /// Normalizes a name to lower case with hyphens, as most tools write it.
  private static String normal(String name) {
    return name.toLowerCase(Locale.ROOT).replace('_', '-').replace(' ', '-');
  }

  /// If `name` is another tool's level that has no equivalent here, explains it and suggests an
  /// alternative.
  public static Optional<String> ofOthers(String name) {
    return Optional.ofNullable(
        switch (normal(name)) {
          case "pl-1" ->
              "PL-1 forbids cycles of writes (G0), which no level here does alone:"
                  + " ask for read-committed, which forbids them too";
          case "repeatable-read", "pl-2.99", "rr" ->
              name
                  + " means many things: PostgreSQL's is snapshot, Adya's PL-2.99 is serializable"
                  + " as long as no transaction reads by predicate";
          case "prefix", "prefix-consistency", "pc" ->
              name
                  + " is snapshot isolation that lets updates be lost, and is not checked:"
                  + " session-snapshot is stronger, causal weaker";
          default -> null;
        });
  }

  /// Resolves exact synonyms. Elle tests "parallel-snapshot-isolation" by weaker rules; here it has
  /// the paper's meaning.
  private static Optional<Level> alias(String name) {
    return Optional.ofNullable(
        switch (name) {
          case "ru" -> READ_UNCOMMITTED;
          case "rc", "pl-2", "committed-read" -> READ_COMMITTED;
          case "ra", "atomic-read" -> READ_ATOMIC;
          case "cc", "tcc", "causal-consistency", "causal-cerone" -> CAUSAL;
          case "psi", "pl-2+", "consistent-view", "parallel-snapshot-isolation" ->
              PARALLEL_SNAPSHOT;
          case "si", "pl-si", "snapshot-isolation", "gsi", "adya-si" -> SNAPSHOT;
          case "strong-session-snapshot-isolation", "session-si", "pc-si" -> SESSION_SNAPSHOT;
          case "strong-snapshot-isolation", "strong-si" -> STRONG_SNAPSHOT;
          case "ser", "pl-3" -> SERIALIZABLE;
          case "strong-session-serializable", "session-ser" -> SESSION_SERIALIZABLE;
          case "sser", "pl-ss", "strong-serializable", "strong-strict-serializable" ->
              STRICT_SERIALIZABLE;
          default -> null;
        });
  }

  /// Returns the in-memory encoding: the index in [#weakestFirst].
  @SuppressWarnings("EnumOrdinal") // The ordinal is never stored or sent.
  byte code() {
    return (byte) ordinal();
  }

  /// Returns all level names, separated by commas, for messages.
  public static String labels() {
    return String.join(", ", weakestFirst().stream().map(Level::label).toList());
  }

  /// Returns all levels, weakest first.
  public static List<Level> weakestFirst() {
    return List.of(values());
  }
}
