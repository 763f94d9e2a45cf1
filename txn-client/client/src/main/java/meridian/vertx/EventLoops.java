package meridian.vertx;

import io.netty.channel.EventLoop;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Creates Vert.x contexts without deploying verticles, and runs work on their event loops.
public final class EventLoops {
  private EventLoops() {}

  /// Returns a new context on an event loop that Vert.x chooses.
  public static Context newContext(Vertx vertx) {
    return ((VertxInternal) vertx).createEventLoopContext();
  }

  /// Returns a new context on the given event loop.
  public static Context newContext(Vertx vertx, EventLoop loop) {
    return ((VertxInternal) vertx)
        .contextBuilder()
        .withThreadingModel(ThreadingModel.EVENT_LOOP)
        .withEventLoop(loop)
        .build();
  }

  /// Returns all event loops of an instance, always in the same order.
  public static List<EventLoop> all(Vertx vertx) {
    var loops = new ArrayList<EventLoop>();
    ((VertxInternal) vertx).nettyEventLoopGroup().forEach(loop -> loops.add((EventLoop) loop));
    return loops;
  }

  /// Returns a context's event loop, whose timers are finer than Vert.x's milliseconds.
  public static EventLoop of(Context context) {
    return ((ContextInternal) context).nettyEventLoop();
  }

  /// Starts an action in a later task of a context. The result's callbacks run there too.
  public static <T> Future<T> submit(Context context, Supplier<Future<T>> action) {
    return ((ContextInternal) context)
        .<Void>future(promise -> context.runOnContext(promise::complete))
        .compose(_ -> action.get());
  }

  /// Returns a future with the same result, whose callbacks run on a context.
  public static <T> Future<T> bind(Context context, Future<T> result) {
    return ((ContextInternal) context).future(bound -> result.onComplete(bound));
  }

  /// Runs an action periodically on a context, whichever thread calls this.
  ///
  /// @return the id with which `Vertx.cancelTimer` stops it
  public static long repeat(Context context, long millis, Runnable action) {
    return ((ContextInternal) context).setPeriodic(millis, _ -> action.run());
  }
}
