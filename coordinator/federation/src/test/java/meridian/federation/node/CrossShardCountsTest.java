package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import meridian.federation.block.Block;
import meridian.federation.block.Header;
import meridian.federation.entry.Entry;
import meridian.federation.entry.Receipt;
import meridian.federation.entry.Submission;
import meridian.federation.node.PutLoad.Counts;
import meridian.federation.node.PutLoad.Distance;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Counts the work per transaction of two shards (rules A7, Z10). The output is the table in the
/// page on simulated costs.
@Tag("slow")
class CrossShardCountsTest {
  private static final int SHARDS = 4;

  private record Run(Counts counts, List<Block> blocks) {
    double perTransaction(long count) {
      return (double) count / counts.puts();
    }

    double bytes() {
      return perTransaction(blocks.stream().mapToLong(Block::sizeBytes).sum());
    }

    double certificates() {
      return perTransaction(blocks.stream().mapToLong(block -> certified(block).size()).sum());
    }
  }

  /// Returns the header of each commit proof that a block states in full.
  private static List<Header> certified(Block block) {
    return block.entries().stream()
        .filter(leaf -> !Receipt.isReceipt(leaf))
        .map(leaf -> Entry.decode(leaf).submission())
        .filter(Submission.Decide.class::isInstance)
        .flatMap(decide -> ((Submission.Decide) decide).votes().stream())
        .map(vote -> vote.proof().header())
        .toList();
  }

  private static Run run(int rules, int clients) {
    var load = new PutLoad(rules, Distance.NEAR, SHARDS).acrossTwoShards().start(clients, SHARDS);
    Counts counts = load.measure(40);
    var run = new Run(counts, load.measuredBlocks());
    System.out.printf(
        Locale.ROOT,
        "|%d|%d|%.3f|%.2f|%.2f|%.2f|%.2f|%.2f|%,.0f|%n",
        clients,
        rules,
        run.perTransaction(counts.blocks()),
        run.perTransaction(counts.signatures()),
        run.perTransaction(counts.verifications()),
        run.perTransaction(counts.syncs()),
        run.perTransaction(counts.messages()),
        run.certificates(),
        run.bytes());
    assertTrue(counts.puts() > 2L * clients, counts::toString);
    return run;
  }

  @Test
  void aBlockHasOneCertificateForEachBlockWhoseVotesItUses() {
    Run repeated = run(2, 512);
    Run cited = run(3, 512);
    for (Block block : cited.blocks) {
      List<Header> headers = certified(block);
      assertEquals(headers.stream().distinct().toList(), headers);
    }
    assertTrue(cited.certificates() < 0.2 && repeated.certificates() > 1.5);
    assertTrue(cited.bytes() < 0.55 * repeated.bytes());
  }

  @Test
  void moreClientsShareTheSameRounds() {
    Run few = run(3, 64);
    Run many = run(3, 512);
    for (var count :
        List.<ToLongFunction<Counts>>of(
            Counts::blocks,
            Counts::signatures,
            Counts::verifications,
            Counts::syncs,
            Counts::messages)) {
      assertTrue(
          4 * many.perTransaction(count.applyAsLong(many.counts))
              < few.perTransaction(count.applyAsLong(few.counts)),
          () -> few.counts + " and " + many.counts);
    }
  }
}
