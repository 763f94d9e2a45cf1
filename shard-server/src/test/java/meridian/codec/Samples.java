package meridian.codec;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.ledger.format.Block;
import meridian.ledger.format.Header;
import meridian.ledger.format.MerkleFrontier;
import meridian.ledger.format.PublicKey;
import meridian.ledger.format.Signature;
import meridian.ledger.format.SignerSet;
import meridian.ledger.format.TestChain;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.RefusalDetail;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.txn.Projection;

/// Generates random records from their declared components, so that new message types are covered
/// automatically. Small numbers and empty lists are frequent.
final class Samples {
  /// Records whose components depend on each other.
  private static final Map<Class<?>, Object> LEDGER_PARTS = ledgerParts();

  private final RandomGenerator chance;

  Samples(RandomGenerator chance) {
    this.chance = chance;
  }

  /// Every record at the leaves of a sealed family.
  static List<Class<?>> leavesOf(Class<?> family) {
    if (!family.isSealed()) {
      return List.of(family);
    }
    List<Class<?>> leaves = new ArrayList<>();
    for (Class<?> permitted : family.getPermittedSubclasses()) {
      leaves.addAll(leavesOf(permitted));
    }
    return leaves;
  }

  <T> T of(Class<T> type) {
    return type.cast(make(type));
  }

  private Object make(Type type) {
    if (type instanceof ParameterizedType generic) {
      return makeGeneric(generic);
    }
    Class<?> plain = (Class<?>) type;
    if (plain == long.class || plain == Long.class) {
      return number();
    } else if (plain == int.class) {
      return (int) (number() & Integer.MAX_VALUE);
    } else if (plain == boolean.class) {
      return chance.nextBoolean();
    } else if (plain == OptionalLong.class) {
      return chance.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(number());
    } else if (plain == String.class) {
      return chance.nextInt(3) == 0 ? "" : "größer " + chance.nextInt();
    } else if (plain == Key.class) {
      return Key.wrap(someBytes());
    } else if (plain == Value.class) {
      return Value.wrap(someBytes());
    } else if (plain == Timestamp.class) {
      return new Timestamp(number());
    } else if (plain == NodeId.class) {
      return new NodeId(chance.nextInt(3) == 0 ? chance.nextLong() : number());
    } else if (plain == ShardId.class) {
      return new ShardId((int) (number() & Integer.MAX_VALUE));
    } else if (plain == KeyRange.class && chance.nextBoolean()) {
      return KeyRange.point(Key.wrap(someBytes()));
    } else if (plain == ShardMap.class) {
      return shardMap();
    } else if (plain == Command.CommitBatch.class) {
      return new Command.CommitBatch(
          Stream.<Command.OfTxn>generate(
                  () ->
                      switch (chance.nextInt(8)) {
                        case 0 -> of(Command.Prepare.class);
                        case 1 -> of(Command.OnePhase.class);
                        case 2 -> of(Command.Fence.class);
                        case 3 -> of(Command.Decide.class);
                        default ->
                            new Command.Decide(
                                of(TxnId.class), new Decision.Commit(of(Timestamp.class)));
                      })
              .limit(2 + chance.nextInt(3))
              .toList());
    } else if (plain == RefusalDetail.MissingMemberRight.class) {
      // A member's name is never empty.
      return new RefusalDetail.MissingMemberRight("m" + of(String.class), of(Key.class));
    } else if (plain == Projection.Prefixes.class) {
      // A delimiter is never empty.
      return new Projection.Prefixes(chance.nextInt(100), of(Key.class).next());
    } else if (plain == ProgramCall.class) {
      return programCall();
    } else if (plain == Program.class) {
      return programCall().program();
    } else if (LEDGER_PARTS.containsKey(plain)) {
      return LEDGER_PARTS.get(plain);
    } else if (plain.isEnum()) {
      return plain.getEnumConstants()[chance.nextInt(plain.getEnumConstants().length)];
    } else if (plain.isSealed()) {
      List<Class<?>> leaves = leavesOf(plain);
      return make(leaves.get(chance.nextInt(leaves.size())));
    }
    return makeRecord(plain);
  }

  private Object makeGeneric(ParameterizedType type) {
    Type first = type.getActualTypeArguments()[0];
    if (type.getRawType() == Optional.class) {
      return chance.nextBoolean() ? Optional.empty() : Optional.of(make(first));
    }
    int size = chance.nextInt(4);
    if (type.getRawType() == SortedMap.class) {
      SortedMap<Object, Object> map = new TreeMap<>();
      for (int i = 0; i < size; i++) {
        map.put(make(first), make(type.getActualTypeArguments()[1]));
      }
      return map;
    }
    List<Object> list = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      list.add(make(first));
    }
    return list;
  }

  private Object makeRecord(Class<?> type) {
    RecordComponent[] components = type.getRecordComponents();
    if (components == null) {
      throw new AssertionError("how is a sample of " + type + " made?");
    }
    Class<?>[] types = new Class<?>[components.length];
    Object[] values = new Object[components.length];
    for (int i = 0; i < components.length; i++) {
      types[i] = components[i].getType();
      values[i] = make(components[i].getGenericType());
    }
    try {
      var constructor = type.getDeclaredConstructor(types);
      constructor.setAccessible(true);
      return constructor.newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  private static Map<Class<?>, Object> ledgerParts() {
    var chain = new TestChain(new ShardId(1), KeyRange.ALL);
    Block block = chain.put("key", "value");
    return Map.of(
        Block.class,
        block,
        Header.class,
        block.header(),
        MerkleFrontier.class,
        chain.block(2).orElseThrow().history(),
        SignerSet.class,
        chain.signers(),
        PublicKey.class,
        TestChain.signer(1).publicKey(),
        Signature.class,
        chain.head().orElseThrow().certificate().signatures().getFirst());
  }

  private long number() {
    return (chance.nextLong() & Long.MAX_VALUE) >>> chance.nextInt(63);
  }

  private byte[] someBytes() {
    byte[] bytes = new byte[chance.nextInt(10) == 0 ? 200 : chance.nextInt(6)];
    chance.nextBytes(bytes);
    return bytes;
  }

  /// Returns one of two fixed programs. These suffice, since the message codec treats programs as
  /// opaque.
  private ProgramCall programCall() {
    String text = chance.nextBoolean() ? "add \"a\" 1" : "put (1, text(who)) (get \"b\" ++ \"x\")";
    return ProgramCall.of(Program.parse(text), Map.of("who", Value.wrap(someBytes())));
  }

  private ShardMap shardMap() {
    Key middle = Key.wrap(new byte[] {1, 2, (byte) chance.nextInt()});
    var low = new ShardMap.Shard(new ShardId(1), KeyRange.of(Key.EMPTY, middle), 0, List.of());
    var high =
        new ShardMap.Shard(
            new ShardId(2), KeyRange.from(middle), 3, List.of(new NodeId(1), new NodeId(1L << 40)));
    ShardMap map = new ShardMap(number(), List.of(low, high));
    if (chance.nextBoolean()) {
      return map;
    }
    map =
        map.planning(new Migrations.Plan(low.id(), high.id(), low.range(), List.of()))
            .ceded(Timestamp.ofMillis(chance.nextInt(1_000)));
    return map.planning(
        new Migrations.Plan(
            high.id(),
            map.nextId(),
            high.range(),
            high.replicas(),
            Migrations.Withdrawal.REQUESTED,
            1_000));
  }
}
