package meridian.federation.validate;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.model.Key;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.program.Inputs;
import meridian.state.ProgramEffects;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;

/// Lets a replica apply additions to damaged values, the only writes whose results its blocks do
/// not determine. It skips them, and the flush must mark their keys as damaged (rule D18).
final class LostCounters {
  /// Each marked key takes memory, and makes the next mark slower.
  private static final int KEYS_MAX = 4_096;

  private final ShardState state;

  /// The keys whose newest value is unknown. Damage can be transient, so the store may show an
  /// outdated one.
  private final SortedSet<Key> unknown = new TreeSet<>();

  private final SortedSet<Key> unmarked = new TreeSet<>();

  LostCounters(ShardState state) {
    this.state = state;
  }

  /// Returns the effects of the next command without the additions to unknown values, if it is a
  /// commit.
  ///
  /// @param ran the effects of its programs, if it has any
  /// @throws CorruptRecord if too many keys are lost
  Optional<ProgramEffects> knownEffects(Command command, Optional<ProgramEffects> ran) {
    Optional<TxnPart> part = state.settledBy(command);
    if (part.isEmpty()
        || (command instanceof Command.Decide decide
            && decide.decision() instanceof Decision.Abort)) {
      return ran;
    }
    ProgramEffects all = ran.orElseGet(() -> ProgramEffects.of(part.get(), Inputs.NONE));
    List<Write> known = all.writes().stream().filter(this::hasKnownResult).toList();
    return Optional.of(new ProgramEffects(known, all.ends(), all.hasWritten()));
  }

  private boolean hasKnownResult(Write write) {
    Key key = write.key();
    if (!(write instanceof Write.Add)) {
      unknown.remove(key);
      return true;
    }
    if (!unknown.contains(key) && isReadable(key)) {
      return true;
    }
    unknown.add(key);
    unmarked.add(key);
    return false;
  }

  private boolean isReadable(Key key) {
    try {
      state.latest(key);
      return true;
    } catch (CorruptRecord damage) {
      if (unknown.size() >= KEYS_MAX) {
        throw damage;
      }
      return false;
    }
  }

  /// Returns and clears the keys that have lost a version since the last call.
  List<Key> takeUnmarked() {
    List<Key> keys = List.copyOf(unmarked);
    unmarked.clear();
    return keys;
  }
}
