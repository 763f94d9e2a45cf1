package meridian.federation.transfer;

import meridian.chain.Decoder;
import meridian.chain.Encoder;
import meridian.codec.RecordCodec;
import meridian.federation.validate.ValidatorState;
import meridian.model.Key;
import meridian.model.Value;
import meridian.storage.Tables;

/// The state after a block, without its versions, outcomes and index.
public record Manifest(Tables tables, ValidatorState validator) {
  /// A restart that finds these tables begins the transfer again.
  public static final Tables INCOMPLETE = Tables.empty().withWholeFrom(Long.MAX_VALUE);

  static Manifest read(Decoder in) {
    var tables = new Piece.Item(Key.EMPTY, Value.wrap(in.bytes(Integer.MAX_VALUE)));
    return new Manifest(tables.decode(RecordCodec::decodeTables), ValidatorState.read(in));
  }

  void write(Encoder out) {
    validator.write(out.bytes(RecordCodec.encode(tables)));
  }
}
