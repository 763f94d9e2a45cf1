package meridian.sequence;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.model.Key;
import meridian.model.TxnId;
import meridian.program.Footprint;

/// Decides when programs leave, and with whom. A program whose keys are free leaves at once. One
/// that wants what a batch under way has, or what somebody who waits before it wants, waits; and
/// all who have waited for the same keys leave together, as one batch. So batches grow by
/// themselves as far as needed, and programs that share nothing never wait for each other.
///
/// Nobody's safety depends on it: shards lock what a batch touches, whoever sends it.
public final class Sequencer {
  /// Most bytes of code of one batch: a program of so many goes alone.
  public static final int CODE_BYTES_MAX = 1024 * 1024;

  /// Most steps of one batch. A replica runs it in one go, and its leader has to be heard of
  /// meanwhile.
  private static final int STEPS_MAX = 1_000_000;

  private static final int PROGRAMS_MAX = 1_000;
  private static final int KEYS_MAX = 1_000;

  /// In the order in which they came, or came back; and what they want.
  private final SequencedMap<TxnId, Queued> waiting = new LinkedHashMap<>();

  private final KeysInUse wanted = new KeysInUse();

  private final Map<TxnId, Queued> underWay = new TreeMap<>();
  private final KeysInUse inUse = new KeysInUse();

  /// Whether somebody may leave who could not before.
  private boolean hasChanged;

  /// Takes a program. Where thousands wait for a key, nobody need be looked at again for one more.
  public void add(Queued program) {
    remove(program.txn());
    Footprint footprint = program.footprint();
    hasChanged |= !inUse.conflictsWith(footprint) && !wanted.conflictsWith(footprint);
    waiting.put(program.txn(), program);
    wanted.add(footprint);
  }

  /// A program is not to leave any more.
  public void remove(TxnId program) {
    Optional.ofNullable(waiting.remove(program))
        .ifPresent(
            gone -> {
              wanted.remove(gone.footprint());
              hasChanged = true;
            });
  }

  public boolean isWaiting(TxnId program) {
    return waiting.containsKey(program);
  }

  /// A key that a program wants and a batch under way has, if there is one.
  public Optional<Key> obstacle(Queued program) {
    return inUse.conflict(program.footprint());
  }

  public int waiting() {
    return waiting.size();
  }

  /// A batch is over, and what it has locked is free.
  public void ended(List<TxnId> programs) {
    for (TxnId txn : programs) {
      Optional.ofNullable(underWay.remove(txn)).ifPresent(p -> inUse.remove(p.footprint()));
    }
    hasChanged = true;
  }

  /// The batches that leave now, each in the order in which it is to be run.
  public List<List<Queued>> next() {
    if (!hasChanged) {
      return List.of();
    }
    hasChanged = false;
    KeysInUse ahead = new KeysInUse();
    Groups groups = new Groups();
    for (Queued program : List.copyOf(waiting.values())) {
      // A client may send a program again that is still under way for a former request.
      boolean leaves =
          !underWay.containsKey(program.txn())
              && !inUse.conflictsWith(program.footprint())
              && !ahead.conflictsWith(program.footprint())
              && groups.add(program);
      if (!leaves) {
        ahead.add(program.footprint());
      }
    }
    List<List<Queued>> batches = groups.all();
    for (List<Queued> batch : batches) {
      for (Queued program : batch) {
        waiting.remove(program.txn());
        wanted.remove(program.footprint());
        underWay.put(program.txn(), program);
        inUse.add(program.footprint());
      }
    }
    return batches;
  }

  /// Programs that share keys, directly or through others.
  private static final class Groups {
    private static final class Group {
      final List<Queued> programs = new ArrayList<>();
      final Set<Key> keys = new TreeSet<>();
      int codeBytes;
      int steps;
    }

    /// Who has a key; a group that has become part of another is not found any more.
    private final Map<Key, Group> byKey = new TreeMap<>();

    private final SequencedMap<Group, Boolean> groups = new LinkedHashMap<>();

    /// Whether there is room for it with those whose keys it shares.
    boolean add(Queued program) {
      Footprint footprint = program.footprint();
      List<Group> shared =
          footprint.keys().stream()
              .map(byKey::get)
              .filter(java.util.Objects::nonNull)
              .distinct()
              .toList();
      int programs = 1 + shared.stream().mapToInt(group -> group.programs.size()).sum();
      Set<Key> keys = new TreeSet<>(footprint.keys());
      shared.forEach(group -> keys.addAll(group.keys));
      int bytes = program.codeBytes() + shared.stream().mapToInt(group -> group.codeBytes).sum();
      int steps = program.steps() + shared.stream().mapToInt(group -> group.steps).sum();
      boolean fits =
          programs <= PROGRAMS_MAX
              && keys.size() <= KEYS_MAX
              && bytes <= CODE_BYTES_MAX
              && steps <= STEPS_MAX;
      if (!fits && !shared.isEmpty()) {
        return false;
      }
      Group group = shared.isEmpty() ? new Group() : shared.getFirst();
      groups.put(group, true);
      for (Group other : shared) {
        if (other != group) {
          group.programs.addAll(other.programs);
          groups.remove(other);
          other.keys.forEach(key -> byKey.put(key, group));
        }
      }
      group.programs.add(program);
      group.keys.addAll(keys);
      group.codeBytes = bytes;
      group.steps = steps;
      footprint.keys().forEach(key -> byKey.put(key, group));
      return true;
    }

    List<List<Queued>> all() {
      return groups.sequencedKeySet().stream().map(group -> List.copyOf(group.programs)).toList();
    }
  }
}
