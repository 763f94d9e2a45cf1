package meridian.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import meridian.model.ShardId;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import org.junit.jupiter.api.Test;

class StateFlushThreadTest {
  private static final int SHARDS = 4;

  /// Idle shards flush in the same tick, so they always wait for each other.
  @Test
  void flushesCollectLessOnlyOnceTheirQueueIsSlow() throws Exception {
    List<Integer> waiting = new CopyOnWriteArrayList<>();
    var store =
        (StateStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {StateStore.class},
                (_, _, arguments) -> {
                  if (waiting.isEmpty()) {
                    Thread.sleep(600);
                  }
                  return waiting.add(((StateFlush) arguments[0]).options().waiting());
                });
    var done = new CompletableFuture<StateFlush>();
    var thread = new StateFlushThread("state", store, new Meters(), 1, new LastFlush(done));
    for (int shard = 1; shard <= SHARDS; shard++) {
      thread.add(StateFlush.erasure(new ShardId(shard)));
    }
    thread.start();
    try {
      done.get(20, TimeUnit.SECONDS);
    } finally {
      thread.stop();
      thread.join();
    }
    assertEquals(List.of(0, 2, 1, 0), waiting);
  }

  private record LastFlush(CompletableFuture<StateFlush> done)
      implements StateFlushThread.Listener {
    @Override
    public void flushed(StateFlush flush) {
      if (flush.shard().number() == SHARDS) {
        done.complete(flush);
      }
    }

    @Override
    public void outOfSpace(boolean full) {}

    @Override
    public void failed(Throwable why) {
      done.completeExceptionally(why);
    }
  }
}
