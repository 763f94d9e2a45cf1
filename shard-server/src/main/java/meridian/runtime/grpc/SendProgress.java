package meridian.runtime.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/// Tells a slow reader from a stalled one, by counting the bytes that an HTTP/2 connection passes
/// to its socket. Flow control passes on more only as the socket accepts them.
///
/// Linux grows a send buffer to megabytes, and wakes its writer only when a third of it is free. A
/// slow reader would thus seem to take nothing for minutes, unless the unsent bytes are limited.
public final class SendProgress extends ChannelOutboundHandlerAdapter {
  /// The limit on the bytes that wait in the kernel. Those in flight do not count, so it does not
  /// slow down a distant reader.
  public static final int UNSENT_BYTES_MAX = 64 << 10;

  /// The least that counts as progress. Pings bypass flow control, but are much smaller.
  private static final int STEP_BYTES = 8 << 10;

  /// The native transport is present only at run time, so its option is found by name.
  private static final ChannelOption<Long> TCP_NOTSENT_LOWAT =
      ChannelOption.valueOf("io.netty.channel.epoll.EpollChannelOption#TCP_NOTSENT_LOWAT");

  private long bytes;

  private SendProgress() {}

  /// Does nothing without Linux's native transport.
  public static void limitUnsent(Channel channel) {
    channel.config().setOption(TCP_NOTSENT_LOWAT, (long) UNSENT_BYTES_MAX);
  }

  static SendProgress of(Channel channel) {
    SendProgress progress = channel.pipeline().get(SendProgress.class);
    if (progress == null) {
      progress = new SendProgress();
      limitUnsent(channel);
      channel.pipeline().addFirst(progress);
    }
    return progress;
  }

  /// A number that grows as long as the reader makes progress.
  long steps() {
    return bytes / STEP_BYTES;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise)
      throws Exception {
    if (message instanceof ByteBuf data) {
      bytes += data.readableBytes();
    }
    super.write(context, message, promise);
  }
}
