package meridian.storage.wal;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.ShardId;
import meridian.storage.LogWrite;
import meridian.storage.StoreUnusable;

/// A [SegmentLog] whose entries are batches of named records, numbered like the slots of one shard.
final class RecordJournal implements AutoCloseable {
  private static final ShardId STREAM = ShardId.DIRECTORY;

  private final SegmentLog log;
  private final LogRecordCodec codec;
  private long last;

  /// The truncation that the next append carries, so that it needs no sync of its own.
  private List<LogWrite> cut = List.of();

  private RecordJournal(SegmentLog log, LogRecordCodec codec, long last) {
    this.log = log;
    this.codec = codec;
    this.last = last;
  }

  static boolean exists(LogFiles files) {
    return files.list().contains(HeadFile.FILE);
  }

  /// Creates an empty journal atomically.
  static RecordJournal create(LogFiles files, LogOptions options) {
    return new RecordJournal(LogImport.copy(_ -> {}, files, options), options.codec(), 0);
  }

  /// Opens a journal, and replays the batches after number `merged`.
  ///
  /// @throws StoreUnusable if one of them is missing or damaged, since it may have held a vote
  static RecordJournal open(
      LogFiles files, LogOptions options, long merged, Consumer<LogWrite.Put> replay) {
    var index = new SegmentIndex(options.budgetBytes());
    HeadFile head = SegmentRecovery.recover(files, index);
    SegmentIndex.ShardLog batches = index.peek(STREAM);
    long first = batches.group.cutThrough() + 1;
    if (first > merged + 1) {
      throw unusable(files, "the records beside it are from an earlier time");
    }
    var reader = new SegmentReader(files, index.segments);
    for (long number = merged + 1; number <= batches.slotLast(); number++) {
      byte[] body =
          reader
              .record(batches.entries.get((int) (number - first)))
              .orElseThrow(() -> unusable(files, "a batch is damaged"));
      Decoder.decode(
              options.cipher().decrypt(body), in -> in.list(body.length, RecordJournal::read))
          .forEach(replay);
    }
    var log =
        new SegmentLog(
            files, options.codec(), index, new Appender(files, options, index, Optional.of(head)));
    var journal = new RecordJournal(log, options.codec(), batches.slotLast());
    journal.dropThrough(merged);
    return journal;
  }

  private static StoreUnusable unusable(LogFiles files, String fault) {
    return StoreUnusable.damaged(
        "The journal in " + files.location() + " cannot be used: " + fault);
  }

  long nextNumber() {
    return last + 1;
  }

  void append(List<LogWrite.Put> puts) {
    Batch batch = Batch.of(cut, codec);
    batch.entry(
        STREAM, codec.cipher().encrypt(new Encoder().list(puts, RecordJournal::write).toBytes()));
    log.append(batch);
    cut = List.of();
    last++;
  }

  /// Releases the batches up to a number. The journal continues after it.
  void dropThrough(long number) {
    cut = List.of(new LogWrite.Cut(STREAM, number));
    last = Math.max(last, number);
  }

  void idle() {
    log.idle();
  }

  private static void write(LogWrite.Put put, Encoder out) {
    out.key(put.name()).optional(put.content(), (content, to) -> to.bytes(content));
  }

  private static LogWrite.Put read(Decoder in) {
    return new LogWrite.Put(in.key(), in.optional(from -> from.bytes(Integer.MAX_VALUE)));
  }

  @Override
  public void close() {
    log.close();
  }
}
