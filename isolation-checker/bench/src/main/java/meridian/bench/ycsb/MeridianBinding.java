package meridian.bench.ycsb;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import site.ycsb.DBException;

/// Runs YCSB against the cluster at the property `meridian.connect`. All operations are strictly
/// serializable.
public final class MeridianBinding extends RecordBinding {
  @Override
  protected Connection connect() throws DBException {
    try {
      return new ToMeridian(Meridian.connect(requiredProperty("meridian.connect")));
    } catch (MeridianException | IllegalArgumentException failure) {
      throw new DBException(failure);
    }
  }

  private record ToMeridian(Database db) implements Connection {
    @Override
    public Optional<byte[]> get(String key) {
      return db.get(Key.utf8(key)).map(Value::unsafeBytes);
    }

    @Override
    public List<byte[]> scan(String start, String end, int limit) {
      return db.scan(KeyRange.of(Key.utf8(start), Key.utf8(end))).limit(limit).list().stream()
          .map(entry -> entry.value().unsafeBytes())
          .toList();
    }

    @Override
    public void put(String key, byte[] value) {
      db.put(Key.utf8(key), Value.wrap(value));
    }

    @Override
    public boolean modify(String key, UnaryOperator<byte[]> change) {
      Key stored = Key.utf8(key);
      return db.transact(
          tx -> {
            Optional<Value> old = tx.get(stored);
            old.ifPresent(value -> tx.put(stored, Value.wrap(change.apply(value.unsafeBytes()))));
            return old.isPresent();
          });
    }

    @Override
    public void delete(String key) {
      db.delete(Key.utf8(key));
    }

    @Override
    public void close() {
      db.close();
    }
  }
}
