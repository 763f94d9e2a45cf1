package meridian.client.grpc;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.vertx.core.http.HttpConnection;
import java.util.Optional;
import meridian.vertx.Channels;

/// Internal: recognizes the responses of a port that does not speak gRPC.
public final class NonGrpcResponses extends Http2FrameListenerDecorator {
  public static final String REASON =
      "this port does not speak gRPC: use a server's client port, not its health port";

  /// The end of Netty's message if the peer's first bytes are "HTTP/".
  private static final String HTTP1_ERROR = "first 5 bytes: 485454502f";

  private NonGrpcResponses(Http2FrameListener next) {
    super(next);
  }

  /// Whether an error message says that the peer has answered in HTTP/1.
  public static boolean isHttp1(String error) {
    return error.endsWith(HTTP1_ERROR);
  }

  /// Gives the status 404 to successful responses that are not gRPC. Vert.x reports any other
  /// status to the caller, but for 200 it throws an exception that only reaches the log.
  ///
  /// Must be called on the connection's event loop, before its first request is sent.
  public static void markAsFailed(HttpConnection connection) {
    Optional.ofNullable(Channels.of(connection).pipeline().get(Http2ConnectionHandler.class))
        .map(Http2ConnectionHandler::decoder)
        .ifPresent(decoder -> decoder.frameListener(new NonGrpcResponses(decoder.frameListener())));
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int stream,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean isExclusive,
      int padding,
      boolean isLast)
      throws Http2Exception {
    if (HttpResponseStatus.OK.codeAsText().contentEquals(headers.status())
        && !String.valueOf(headers.get(HttpHeaderNames.CONTENT_TYPE))
            .startsWith("application/grpc")) {
      headers.status(HttpResponseStatus.NOT_FOUND.codeAsText());
    }
    super.onHeadersRead(context, stream, headers, dependency, weight, isExclusive, padding, isLast);
  }
}
