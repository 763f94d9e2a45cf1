package meridian.simulate.explore;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.node.ClusterClock;
import meridian.participant.group.Settings;
import meridian.paxos.FastPathSettings;
import meridian.paxos.Timing;
import meridian.shard.ShardHost;
import meridian.shard.Tuning;
import meridian.storage.StateReader;
import org.jspecify.annotations.Nullable;

/// A 128-bit hash of an object graph: two processes with the same fingerprint behave identically
/// from now on. Fields are read by reflection, so that no state of a protocol class can be
/// forgotten, and an unsupported type is an error.
///
/// State that cannot affect an exploration is excluded; the lists below give each reason.
record Fingerprint(long high, long low) {
  /// Excluded as constant: a node's configuration, and its view of other clocks, which all show the
  /// same time. The state store is hashed by its content instead ([ExploredStore#content]).
  private static final List<Class<?>> CONSTANT =
      List.of(
          Tuning.class,
          Settings.class,
          Timing.class,
          FastPathSettings.class,
          ShardHost.class,
          ClusterClock.class,
          StateReader.class);

  /// Classes and fields that are excluded because they cannot affect an exploration.
  static final Set<String> IRRELEVANT =
      Set.of(
          // Derived on demand from the log, the members or the map.
          "meridian.shard.transfer.StateRepairer.peers",
          "meridian.shard.transfer.StateRepairer.attachedSlot",
          "meridian.shard.transfer.SnapshotReceiver.nearest",
          "meridian.coordinate.routing.Router.servers",
          "meridian.shard.ClusterLayoutView.replicaCounts",
          "meridian.shard.ClusterLayoutView.recordedWithKeys",
          "meridian.participant.vote.TxnLookup.votes",
          "meridian.participant.vote.TxnLookup.changed",
          "meridian.participant.vote.ElectorateCache",
          // This outbox is emptied after every step, and retains only the ballot of its last votes.
          "meridian.participant.vote.VoteOutbox",
          // Read only by periodic leader tasks, which no exploration reaches.
          "meridian.participant.maintenance.HorizonTracker",
          "meridian.shard.placement.LoadTracker",
          "meridian.shard.ShardNode.gathering",
          "meridian.shard.LeaderMover.retryMicros",
          "meridian.coordinate.Coordinator.hints",
          "meridian.shard.placement.LeaderPlacement",
          // Read only to look for damage, which no exploration has.
          "meridian.shard.transfer.StateRepairer.pollAtMicros",
          // These only skip ticks on nodes with many replicas, which no exploration has.
          "meridian.shard.TickScheduler",
          "meridian.shard.IdleShards",
          "meridian.shard.IdleTracker",
          // The write buffer limit matters only with megabytes of writes.
          "meridian.shard.WriteBuffer",

          // No exploration keeps a ledger.
          "meridian.ledger.Ledger",
          "meridian.ledger.ChainArchives",
          "meridian.participant.maintenance.LedgerChainStarter",
          // Sheds only with more requests in flight than any exploration has.
          "meridian.coordinate.commit.LoadShedder",
          // Delays only concurrent commits, and each coordinator has one.
          "meridian.coordinate.commit.CommitBatcher",
          // No exploration claims a turn.
          "meridian.participant.turn.TurnQueues",
          "meridian.participant.turn.TurnMaintenance",
          "meridian.coordinate.read.TurnRouter",
          // No exploration has a large transaction.
          "meridian.coordinate.commit.StageRelay",
          "meridian.participant.stage.StageLeases",
          // No exploration uses watches.
          "meridian.watch.replica.ChangeRequestHandler",
          "meridian.participant.maintenance.WatchTimestampCloser",
          "meridian.watch.coordinator.Watches",
          "meridian.state.VersionStore.observer",
          "meridian.state.VersionStore.isObserved",
          "meridian.state.VersionStore.journal",
          // A constant accessor.
          "meridian.state.DisjointBlocks.blockOf",
          // Used only for diagnostics.
          "meridian.coordinate.read.IdleDetector",
          "meridian.coordinate.commit.ContentionStats",
          "meridian.shard.ShardReplica.chosenElsewhere",
          // Read when a client connects, commits or sends a program, but constant.
          "meridian.coordinate.Coordinator.isInUse",
          "meridian.coordinate.Coordinator.clusterIdentity",
          "meridian.coordinate.Coordinator.gate",
          "meridian.coordinate.commit.CommitHandler.marks",
          "meridian.coordinate.read.ReadHandler.allowsGroups",
          "meridian.coordinate.Coordinator.procedures");

  /// Further exclusions for scenarios with a fixed layout, in which each clock advances only once.
  static final Set<String> IRRELEVANT_WITHOUT_CHANGE =
      Set.of(
          "meridian.shard.ShardLayout",
          // Read only by periodic leader tasks.
          "meridian.paxos.Leader$Progress.heardMicros",
          // Read at an election timeout, which occurs once. Until then all nodes have the same
          // values.
          "meridian.paxos.ElectionTimer",
          "meridian.paxos.Election.roundSeen",
          "meridian.participant.Participant.housekeptMicros",
          // Read only when a coordinator times out, which happens at most once per coordinator.
          "meridian.coordinate.read.ReadHandler",
          "meridian.coordinate.program.ProgramHandler.tickedMicros",
          "meridian.coordinate.commit.CommitHandler.tickedMicros",
          "meridian.coordinate.commit.VoteCollector.tickedMicros",
          "meridian.coordinate.commit.TwoPhaseCommit.nextMicros",
          "meridian.coordinate.commit.TwoPhaseCommit.sends");

  /// The cached reflection data of a class.
  ///
  /// @param isConstant whether the whole class is excluded from the hash
  /// @param fields the fields to hash
  private record Shape(int name, boolean isConstant, boolean isRecord, Field[] fields) {
    static Shape of(Class<?> type, Set<String> irrelevant) {
      if (Fingerprint.isConstant(type, irrelevant)) {
        return new Shape(0, true, false, new Field[0]);
      }
      if (!type.getName().startsWith("meridian.") || type.isHidden()) {
        throw new IllegalStateException("what a " + type + " holds is not understood");
      }
      return new Shape(
          type.getName().hashCode(), false, type.isRecord(), fieldsOf(type, irrelevant));
    }
  }

  private static final ClassValue<Shape> SHAPES_IN_CHANGE = shapes(IRRELEVANT);
  private static final ClassValue<Shape> SHAPES =
      shapes(
          Stream.concat(IRRELEVANT.stream(), IRRELEVANT_WITHOUT_CHANGE.stream())
              .collect(Collectors.toUnmodifiableSet()));

  private static ClassValue<Shape> shapes(Set<String> irrelevant) {
    return new ClassValue<>() {
      @Override
      protected Shape computeValue(Class<?> type) {
        return Shape.of(type, irrelevant);
      }
    };
  }

  /// Returns the fingerprint of a sequence of objects.
  static Fingerprint of(Object... roots) {
    return walked(SHAPES, roots);
  }

  /// Returns a fingerprint that also covers layouts and timers, for a [LayoutChange].
  static Fingerprint ofChanging(Object... roots) {
    return walked(SHAPES_IN_CHANGE, roots);
  }

  private static Fingerprint walked(ClassValue<Shape> shapes, Object[] roots) {
    Walk walk = new Walk(shapes);
    for (Object root : roots) {
      walk.visit(root);
    }
    return new Fingerprint(walk.high, walk.low);
  }

  private static Field[] fieldsOf(Class<?> type, Set<String> irrelevant) {
    List<Field> fields = new ArrayList<>();
    for (Class<?> at = type; at != null && at != Object.class; at = at.getSuperclass()) {
      for (Field field : at.getDeclaredFields()) {
        boolean matters =
            !Modifier.isStatic(field.getModifiers())
                && !isConstant(field.getType(), irrelevant)
                && !irrelevant.contains(at.getName() + "." + field.getName());
        if (matters) {
          field.setAccessible(true);
          fields.add(field);
        }
      }
    }
    return fields.toArray(Field[]::new);
  }

  private static boolean isConstant(Class<?> type, Set<String> irrelevant) {
    return CONSTANT.stream().anyMatch(constant -> constant.isAssignableFrom(type))
        || irrelevant.contains(type.getName());
  }

  private static final class Walk {
    private static final long ODD_HIGH = 0x9e3779b97f4a7c15L;
    private static final long ODD_LOW = 0xc2b2ae3d27d4eb4fL;

    private final IdentityHashMap<Object, Integer> visited = new IdentityHashMap<>();
    private long high = 1;
    private long low = 2;
    private final ClassValue<Shape> shapes;

    Walk(ClassValue<Shape> shapes) {
      this.shapes = shapes;
    }

    private void add(long number) {
      high = mixed((high ^ number) * ODD_HIGH);
      low = mixed((low + number) * ODD_LOW);
    }

    private static long mixed(long number) {
      long once = (number ^ (number >>> 30)) * 0xbf58476d1ce4e5b9L;
      return once ^ (once >>> 27);
    }

    private void visit(@Nullable Object value) {
      switch (value) {
        case null -> add(-1);
        case Long number -> add(number);
        case Integer number -> add(number);
        case Boolean flag -> add(flag ? 3 : 4);
        case String text -> add(text);
        case Enum<?> constant -> add(constant.name());
        case byte[] bytes -> {
          add(bytes.length);
          for (byte one : bytes) {
            add(one);
          }
        }
        case long[] numbers -> {
          add(numbers.length);
          for (long one : numbers) {
            add(one);
          }
        }
        case int[] numbers -> {
          add(numbers.length);
          for (int one : numbers) {
            add(one);
          }
        }
        case Optional<?> optional -> {
          add(optional.isPresent() ? 5 : 6);
          optional.ifPresent(this::visit);
        }
        case OptionalLong optional -> {
          add(optional.isPresent() ? 5 : 6);
          optional.ifPresent(this::add);
        }
        case Map<?, ?> map -> visitAll(map);
        case Collection<?> all -> visitAll(all);
        default -> visitFields(value);
      }
    }

    private void add(String text) {
      add(text.length());
      for (int i = 0; i < text.length(); i++) {
        add(text.charAt(i));
      }
    }

    private void visitAll(Map<?, ?> map) {
      require(map instanceof SortedMap || map instanceof LinkedHashMap || map.isEmpty(), map);
      add(map.size());
      map.forEach(
          (key, value) -> {
            visit(key);
            visit(value);
          });
    }

    private void visitAll(Collection<?> all) {
      require(!(all instanceof Set) || all instanceof SequencedSet || all.isEmpty(), all);
      add(all.size());
      all.forEach(this::visit);
    }

    private static void require(boolean understood, Object value) {
      if (!understood) {
        throw new IllegalStateException("it has no order to be told by: " + value.getClass());
      }
    }

    private void visitFields(Object value) {
      Shape shape = shapes.get(value.getClass());
      if (shape.isConstant) {
        return;
      }
      if (!shape.isRecord) {
        Integer known = visited.putIfAbsent(value, visited.size());
        if (known != null) {
          add(known);
          return;
        }
      }
      add(shape.name);
      try {
        for (Field field : shape.fields) {
          visitField(field, value);
        }
      } catch (IllegalAccessException impossible) {
        throw new IllegalStateException(impossible);
      }
    }

    private void visitField(Field field, Object of) throws IllegalAccessException {
      Class<?> type = field.getType();
      if (type == long.class) {
        add(field.getLong(of));
      } else if (type == int.class) {
        add(field.getInt(of));
      } else if (type == boolean.class) {
        add(field.getBoolean(of) ? 3 : 4);
      } else {
        visit(field.get(of));
      }
    }
  }
}
