package meridian.federation.replica;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.federation.entry.ProvenConfiguration;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.ShardId;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordTable;

/// The configurations after the first, each with its proof. All replicas of a server share it.
public final class ConfigurationLog {
  private final RecordTable byNumber;

  public ConfigurationLog(BufferedRecords records) {
    this.byNumber = records.table(ShardId.DIRECTORY, 'G');
  }

  public Optional<ProvenConfiguration> get(int number) {
    return byNumber
        .get(number)
        .map(bytes -> Decoder.decode(bytes, ProvenConfiguration::readFields));
  }

  /// Returns the number of the last configuration, or 0 if the log is empty.
  public int lastNumber() {
    return byNumber.last().map(RecordTable::number).orElse(0L).intValue();
  }

  /// Adds a verified configuration, unless it is known or would leave a gap.
  public void append(ProvenConfiguration proven) {
    int number = proven.configuration().number();
    if (number == lastNumber() + 1) {
      byNumber.put(number, Encoder.encode(proven::writeFields));
    }
  }

  /// Returns the configurations after the first, in order.
  public List<ProvenConfiguration> all() {
    return IntStream.rangeClosed(1, lastNumber())
        .mapToObj(number -> get(number).orElseThrow())
        .toList();
  }
}
