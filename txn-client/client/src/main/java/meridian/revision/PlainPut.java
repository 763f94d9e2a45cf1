package meridian.revision;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import meridian.model.EtcdValue;
import meridian.model.Key;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;

/// A put without a lease, whose result does not depend on the key's previous value. It reads
/// nothing, so puts of one key do not abort each other (rule K40).
///
/// @param key the stored key
/// @param data the client's value
public record PlainPut<T>(Key key, ByteBuffer data, T result) implements Body<T> {
  @Override
  public void run(Attempt attempt, Consumer<CallbackResult<T>> then) {
    attempt.put(key, EtcdValue.unversioned(data).encode());
    then.accept(Steps.ok(result));
  }
}
