package meridian.bench.ycsb;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Vector;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.DBException;
import site.ycsb.Status;

/// Maps YCSB's records to a key-value store, so that compared stores do the same work. A record is
/// one value under `TABLE/KEY`. An update is an atomic read-modify-write, or a plain put with
/// `writeallfields=true`.
public abstract class RecordBinding extends DB {
  /// The operations that a store provides. They throw unchecked exceptions on failure.
  public interface Connection {
    Optional<byte[]> get(String key);

    /// Returns up to `limit` values of the keys from `start` up to, but excluding, `end`.
    List<byte[]> scan(String start, String end, int limit);

    void put(String key, byte[] value);

    /// Atomically replaces a value; returns false if the key does not exist.
    boolean modify(String key, UnaryOperator<byte[]> change);

    void delete(String key);

    void close();
  }

  /// The connection that YCSB's per-thread bindings share, as an application's threads would.
  private static volatile Optional<Connection> shared = Optional.empty();

  private static int users;

  protected RecordBinding() {}

  protected abstract Connection connect() throws DBException;

  protected final String requiredProperty(String name) throws DBException {
    String value = getProperties().getProperty(name);
    if (value == null) {
      throw new DBException("missing property: add -p " + name + "=...");
    }
    return value;
  }

  @Override
  public final void init() throws DBException {
    synchronized (RecordBinding.class) {
      if (users == 0) {
        shared = Optional.of(connect());
      }
      users++;
    }
  }

  @Override
  public final void cleanup() {
    synchronized (RecordBinding.class) {
      if (--users == 0) {
        shared.orElseThrow().close();
      }
    }
  }

  @Override
  public final Status read(
      String table, String key, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
    return attempt(
        store -> {
          Optional<byte[]> value = store.get(table + "/" + key);
          value.ifPresent(record -> select(record, fields, result));
          return value.isPresent() ? Status.OK : Status.NOT_FOUND;
        });
  }

  @Override
  @SuppressWarnings({"JdkObsolete", "NonApiType"}) // YCSB's signature requires Vector.
  public final Status scan(
      String table,
      String start,
      int count,
      @Nullable Set<String> fields,
      Vector<HashMap<String, ByteIterator>> result) {
    return attempt(
        store -> {
          // '0' is the character after '/'.
          for (byte[] record : store.scan(table + "/" + start, table + "0", count)) {
            var row = new HashMap<String, ByteIterator>();
            select(record, fields, row);
            result.add(row);
          }
          return Status.OK;
        });
  }

  @Override
  public final Status update(String table, String key, Map<String, ByteIterator> values) {
    if (Boolean.parseBoolean(getProperties().getProperty("writeallfields"))) {
      return insert(table, key, values);
    }
    Map<String, byte[]> changed = drain(values); // Read once, since the change may be retried.
    UnaryOperator<byte[]> change =
        record -> {
          Map<String, byte[]> fields = decode(record);
          fields.putAll(changed);
          return encode(fields);
        };
    return attempt(store -> store.modify(table + "/" + key, change) ? Status.OK : Status.NOT_FOUND);
  }

  @Override
  public final Status insert(String table, String key, Map<String, ByteIterator> values) {
    return attempt(
        store -> {
          store.put(table + "/" + key, encode(drain(values)));
          return Status.OK;
        });
  }

  @Override
  public final Status delete(String table, String key) {
    return attempt(
        store -> {
          store.delete(table + "/" + key);
          return Status.OK;
        });
  }

  /// Runs an operation, and converts an exception to a YCSB status. If the exception escaped, YCSB
  /// would terminate with exit code 0, as if it had succeeded. The status is named after the
  /// exception's class, so that YCSB counts unknown outcomes and aborts separately.
  private static Status attempt(Function<Connection, Status> operation) {
    try {
      return operation.apply(shared.orElseThrow());
    } catch (RuntimeException failure) {
      System.err.println(failure);
      return new Status(failure.getClass().getSimpleName(), failure.toString());
    }
  }

  private static void select(
      byte[] record, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
    decode(record)
        .forEach(
            (name, value) -> {
              if (fields == null || fields.contains(name)) {
                result.put(name, new ByteArrayByteIterator(value));
              }
            });
  }

  private static Map<String, byte[]> drain(Map<String, ByteIterator> values) {
    Map<String, byte[]> fields = new LinkedHashMap<>();
    values.forEach((name, value) -> fields.put(name, value.toArray()));
    return fields;
  }

  /// Encodes a record as alternating field names and values, each prefixed with its length.
  private static byte[] encode(Map<String, byte[]> fields) {
    List<byte[]> parts = new ArrayList<>();
    fields.forEach(
        (name, value) -> Collections.addAll(parts, name.getBytes(StandardCharsets.UTF_8), value));
    var record =
        ByteBuffer.allocate(parts.stream().mapToInt(part -> Integer.BYTES + part.length).sum());
    parts.forEach(part -> record.putInt(part.length).put(part));
    return record.array();
  }

  private static Map<String, byte[]> decode(byte[] record) {
    Map<String, byte[]> fields = new LinkedHashMap<>();
    for (var rest = ByteBuffer.wrap(record); rest.hasRemaining(); ) {
      fields.put(new String(nextPart(rest), StandardCharsets.UTF_8), nextPart(rest));
    }
    return fields;
  }

  private static byte[] nextPart(ByteBuffer rest) {
    int length = rest.remaining() < Integer.BYTES ? -1 : rest.getInt();
    if (length < 0 || length > rest.remaining()) {
      throw new IllegalStateException("the value is not a YCSB record: use another table");
    }
    byte[] part = new byte[length];
    rest.get(part);
    return part;
  }
}
