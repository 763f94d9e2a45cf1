package meridian.runtime.grpc;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelProgressiveFuture;
import io.netty.channel.ChannelProgressiveFutureListener;
import io.netty.channel.ChannelProgressivePromise;
import io.netty.channel.ChannelPromise;

/// Counts the bytes that a connection's socket has accepted. HTTP/1 has no flow control, and passes
/// a response of any size on in one write, so [SendProgress] would see nothing of its download.
final class DownloadProgress extends ChannelOutboundHandlerAdapter {
  /// The least that counts as progress, which is more than the pings between two checks.
  private static final int STEP_BYTES = 1024;

  private long bytes;

  private DownloadProgress() {}

  static DownloadProgress watch(Channel channel) {
    var progress = new DownloadProgress();
    SendProgress.limitUnsent(channel);
    channel.pipeline().addFirst(progress);
    return progress;
  }

  /// Returns whether the reader has made progress since the last call.
  boolean takeProgress() {
    boolean hasProgressed = bytes >= STEP_BYTES;
    bytes = 0;
    return hasProgressed;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise)
      throws Exception {
    ChannelProgressivePromise watched = context.newProgressivePromise();
    super.write(context, message, watched.addListener(new Write(promise)));
  }

  private final class Write implements ChannelProgressiveFutureListener {
    private final ChannelPromise original;
    private long counted;

    Write(ChannelPromise original) {
      this.original = original;
    }

    @Override
    public void operationProgressed(ChannelProgressiveFuture write, long progress, long total) {
      bytes += progress - counted;
      counted = progress;
    }

    @Override
    public void operationComplete(ChannelProgressiveFuture write) {
      if (write.isSuccess()) {
        original.trySuccess();
      } else {
        original.tryFailure(write.cause());
      }
    }
  }
}
