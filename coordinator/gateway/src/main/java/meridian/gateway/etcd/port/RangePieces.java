package meridian.gateway.etcd.port;

import dev.meridian.etcd.KeyValue;
import dev.meridian.etcd.RangeResponse;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Queue;
import meridian.gateway.http.GrpcFraming;

/// Encodes the gRPC frame of a large range while it is sent, so that its rows are not in memory
/// twice. Protobuf messages of one type can be concatenated.
final class RangePieces implements Iterator<byte[]> {
  static final int PIECE_BYTES = 256 << 10;

  private final Queue<KeyValue> rows;
  private final byte[] start;
  private final long frameBytes;

  RangePieces(RangeResponse response) {
    rows = new ArrayDeque<>(response.getKvsList());
    start = new GrpcFormat().encode(response.toBuilder().clearKvs().build());
    ByteBuffer.wrap(start).putInt(1, response.getSerializedSize());
    frameBytes = (long) GrpcFraming.PREFIX_BYTES + response.getSerializedSize();
  }

  /// The frame up to the rows, which the pieces hold.
  byte[] start() {
    return start;
  }

  long frameBytes() {
    return frameBytes;
  }

  @Override
  public boolean hasNext() {
    return !rows.isEmpty();
  }

  @Override
  public byte[] next() {
    if (rows.isEmpty()) {
      throw new NoSuchElementException();
    }
    var piece = RangeResponse.newBuilder();
    for (int bytes = 0; bytes < PIECE_BYTES && !rows.isEmpty(); ) {
      bytes += rows.element().getSerializedSize();
      piece.addKvs(rows.remove());
    }
    return piece.build().toByteArray();
  }
}
