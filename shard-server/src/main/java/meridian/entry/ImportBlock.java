package meridian.entry;

import java.util.AbstractList;
import java.util.List;
import java.util.Optional;
import java.util.RandomAccess;
import meridian.model.TimedBlock;
import meridian.model.WriteBlock;

/// The rows of a [Command.Import] as a block. It equals the list of those rows.
public final class ImportBlock extends AbstractList<Command.Import.Row> implements RandomAccess {
  private final TimedBlock block;

  public ImportBlock(TimedBlock block) {
    this.block = block;
  }

  /// Returns the same rows, as a block if they qualify.
  public static List<Command.Import.Row> pack(List<Command.Import.Row> rows) {
    if (rows.size() < WriteBlock.ROWS_MIN) {
      return rows;
    }
    int bytes = 0;
    for (Command.Import.Row row : rows) {
      if (row.value().isEmpty() || !row.lifetime().isNone()) {
        return rows;
      }
      bytes += row.key().size() + row.value().get().size();
    }
    var builder = new WriteBlock.Builder(rows.size(), bytes);
    for (Command.Import.Row row : rows) {
      byte[] value = row.value().orElseThrow().unsafeBytes();
      builder.add(row.key().unsafeBytes(), 0, row.key().size());
      builder.add(value, 0, value.length);
    }
    long[] timestamps = rows.stream().mapToLong(row -> row.ts().packed()).toArray();
    Optional<WriteBlock> puts = builder.build();
    return puts.isPresent() ? new ImportBlock(new TimedBlock(puts.get(), timestamps)) : rows;
  }

  public TimedBlock timed() {
    return block;
  }

  public WriteBlock puts() {
    return block.puts();
  }

  @Override
  public int size() {
    return puts().size();
  }

  @Override
  public Command.Import.Row get(int row) {
    return new Command.Import.Row(puts().key(row), block.ts(row), Optional.of(puts().value(row)));
  }
}
