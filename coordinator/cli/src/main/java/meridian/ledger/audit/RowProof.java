package meridian.ledger.audit;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.federation.audit.ConfigurationHistory;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.InvalidChain;
import meridian.model.Value;
import meridian.sql.catalog.StoredTable;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.recorded.RecordedRows;

/// Proves the columns of a row, or its absence. A row's bytes mean nothing without its table's
/// definition, so it consists of the proofs of two reads at the same time (rule T29).
///
/// @param definition the proof file of the read of the definition
/// @param row the proof file of the read of the row
public record RowProof(List<String> primaryKey, Value definition, Value row) {
  public static final int BYTES_MAX = ConfigurationHistory.FILE_BYTES_MAX;
  private static final int KEY_COLUMNS_MAX = 1_024;
  private static final byte[] SIGNATURE =
      "meridian-row-proof-1".getBytes(StandardCharsets.US_ASCII);

  /// What a proof shows.
  ///
  /// @param columns empty if the row does not exist
  public record Row(String table, Optional<Map<String, Optional<Object>>> columns) {}

  /// Interprets the records of the two proofs, which the caller has checked.
  ///
  /// @throws InvalidChain unless they belong together
  public Row interpret(ChainRecord.Read definitionRead, ChainRecord.Read rowRead) {
    if (!definitionRead.ts().equals(rowRead.ts())) {
      throw new InvalidChain("the row and its table's definition were read at different times");
    }
    try {
      TableDefinition table =
          definitionRead
              .value()
              .flatMap(value -> StoredTable.decode(definitionRead.key(), value))
              .orElseThrow(
                  () ->
                      new InvalidChain(
                          "the table did not exist when the row was read: make a new proof"));
      if (!RecordedRows.keyOf(table, primaryKey).equals(rowRead.key())) {
        throw new InvalidChain("the proven key is not that of the named row");
      }
      return new Row(
          table.name(), rowRead.value().map(value -> RecordedRows.columns(table, value)));
    } catch (IllegalArgumentException malformed) {
      throw new InvalidChain("the proven row cannot be decoded: " + malformed.getMessage());
    }
  }

  public static boolean matches(byte[] file) {
    return Arrays.equals(SIGNATURE, Arrays.copyOf(file, SIGNATURE.length));
  }

  /// Decodes a file that [#matches].
  public static RowProof decode(byte[] file) {
    return Decoder.decode(
        Arrays.copyOfRange(file, SIGNATURE.length, file.length),
        in ->
            new RowProof(
                in.list(KEY_COLUMNS_MAX, _ -> in.value().toUtf8()),
                Value.wrap(in.bytes(BYTES_MAX)),
                Value.wrap(in.bytes(BYTES_MAX))));
  }

  public byte[] encode() {
    return new Encoder()
        .raw(SIGNATURE)
        .list(primaryKey, (text, out) -> out.value(Value.utf8(text)))
        .value(definition)
        .value(row)
        .toBytes();
  }
}
