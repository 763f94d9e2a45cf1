package meridian.vertx;

import static java.util.Objects.requireNonNullElse;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.vertx.core.http.HttpConnection;

/// Accepts HTTP/2 requests whose authority is a URL, which Vert.x would reset as malformed. The Go
/// client of etcd 3.4 sends these when it dials one endpoint, as for `etcdctl endpoint status`.
public final class UrlAuthorities extends Http2FrameListenerDecorator {
  private static final String AFTER_SCHEME = "://";

  private UrlAuthorities(Http2FrameListener listener) {
    super(listener);
  }

  /// Takes effect for the later requests of a connection, unless that uses HTTP/1.
  public static void accept(HttpConnection connection) {
    var handler = Channels.of(connection).pipeline().get(Http2ConnectionHandler.class);
    if (handler != null) {
      handler.decoder().frameListener(new UrlAuthorities(handler.decoder().frameListener()));
    }
  }

  /// Netty's decoder reports all headers in this form.
  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int stream,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean isExclusive,
      int padding,
      boolean endsStream)
      throws Http2Exception {
    AsciiString authority = AsciiString.of(requireNonNullElse(headers.authority(), ""));
    int end = authority.indexOf(AFTER_SCHEME);
    if (end >= 0) {
      headers.authority(authority.subSequence(end + AFTER_SCHEME.length()));
    }
    super.onHeadersRead(
        context, stream, headers, dependency, weight, isExclusive, padding, endsStream);
  }
}
