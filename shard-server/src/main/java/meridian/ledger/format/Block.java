package meridian.ledger.format;

import java.util.ArrayList;
import java.util.List;
import meridian.model.Value;

/// A header and its records.
///
/// @param encodedRecords exactly the bytes that are hashed
public record Block(Header header, List<Value> encodedRecords) {
  public static final int RECORDS_MAX = 65_536;
  public static final int BYTES_MAX = 3 * 1024 * 1024;

  public Block {
    encodedRecords = List.copyOf(encodedRecords);
  }

  /// Decodes the records.
  ///
  /// @throws InvalidChain if one is malformed
  public List<ChainRecord> records() {
    return encodedRecords.stream().map(ChainRecord::decode).toList();
  }

  public List<Hash> leaves() {
    return leaves(encodedRecords);
  }

  static List<Hash> leaves(List<Value> encodedRecords) {
    return encodedRecords.stream().map(record -> MerkleTree.leaf(record.unsafeBytes())).toList();
  }

  public boolean matchesHeader() {
    return encodedRecords.size() == header.recordCount()
        && MerkleTree.rootOf(leaves()).equals(header.recordsRoot());
  }

  /// The length of the encoding.
  public long sizeBytes() {
    return Header.BYTES
        + encodedRecords.stream().mapToLong(record -> (long) Integer.BYTES + record.size()).sum();
  }

  public static Block read(Decoder in) {
    Header header = Header.read(in);
    List<Value> records = new ArrayList<>();
    int left = BYTES_MAX - Header.BYTES;
    while (records.size() < header.recordCount()) {
      records.add(Value.wrap(in.bytes(left - Integer.BYTES)));
      left -= Integer.BYTES + records.getLast().size();
    }
    return new Block(header, records);
  }

  public void write(Encoder out) {
    header.write(out);
    encodedRecords.forEach(out::value);
  }
}
