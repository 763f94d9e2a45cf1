package meridian.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.entry.Decision;
import meridian.ledger.format.ChainRecord;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.program.Inputs;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.program.Syntax;
import meridian.wire.ProgramCodec;
import org.junit.jupiter.api.Test;

/// Rule T28.
class CommitRecordsTest {
  private static final List<ShardId> SHARDS = List.of(new ShardId(1));
  private static final Timestamp TS = Timestamp.ofMillis(5);
  private static final Key A = Key.utf8("a");
  private static final Key B = Key.utf8("b");

  private static TxnId txn(int number) {
    return new TxnId(TS, 1, number, 0);
  }

  private static TxnPart part(Write... writes) {
    return TxnPart.of(
        txn(0), SHARDS.getFirst(), TS, TS, NodeId.NONE, SHARDS, List.of(), List.of(writes));
  }

  private static BatchedProgram putting(int number, Key key) {
    return new BatchedProgram(
        txn(number),
        SHARDS,
        ProgramCodec.encode(
            ProgramCall.of(Program.of(Syntax.put(key, Syntax.number(number))), Map.of())));
  }

  private static List<ChainRecord> changes(TxnPart part) {
    List<ChainRecord> records = new ArrayList<>();
    new CommitRecords(part, new Decision.Commit(TS), ProgramEffects.of(part, Inputs.NONE))
        .emit(KeyRange.ALL, records::add);
    return records.subList(1 + part.programs().size(), records.size());
  }

  @Test
  void theAuthorComesFromTheLogAndNotFromAResentCopy() {
    TxnPart anonymous = part(new Write.Delete(A));
    TxnPart logged = anonymous.withAuthors(List.of("ada"));
    var deletion = new ChainRecord.Written(A, TS, Optional.empty());
    assertEquals(anonymous.hash(), logged.expectedHash());
    assertEquals(List.of(deletion), changes(anonymous.bare().withContentOf(logged)));
    assertEquals(
        List.of(new ChainRecord.Author(txn(0), TS, "ada"), deletion),
        changes(logged.bare().withContentOf(anonymous)));
  }

  @Test
  void eachKeyOfABatchNamesTheProgramsThatWroteIt() {
    TxnPart batch =
        part(new Write.Computed(A), new Write.Computed(B))
            .running(List.of(putting(1, A), putting(2, B), putting(3, A)))
            .withAuthors(List.of("ada", "bob", ""));
    assertEquals(
        List.of(
            new ChainRecord.Author(txn(1), TS, "ada"),
            new ChainRecord.Author(txn(3), TS, ""),
            new ChainRecord.Written(A, TS, Optional.of(Value.number(3))),
            new ChainRecord.Author(txn(2), TS, "bob"),
            new ChainRecord.Written(B, TS, Optional.of(Value.number(2)))),
        changes(batch));
  }
}
