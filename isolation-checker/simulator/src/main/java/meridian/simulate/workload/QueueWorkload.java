package meridian.simulate.workload;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.program.Program;
import meridian.program.ProgramEnd.Returning;
import meridian.program.Syntax;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.ClientHistory.Op;
import meridian.txn.Entry;

/// A workload of job queues. Each program takes the next number from a queue's counter, and stores
/// a job under a tuple key computed from that number. The history records each queue as a list, so
/// the checker finds lost, repeated and reordered jobs.
public final class QueueWorkload implements Workload {
  public static final String NAME = "queues";

  private static final int QUEUES = 4;
  private static final int LETTERS_APART = 7;

  /// New queues replace the old ones after this many jobs, which keeps scans short.
  private static final int JOBS_PER_ROUND = 40;

  private int submitted;
  private Optional<String> complaint = Optional.empty();

  private record Queue(int number, int round) {
    /// Returns the key of the queue's job counter. Two queues lie next to their counters in key
    /// order, and two far from them.
    Key counter() {
      return Key.tuple(letter(number * 3 % QUEUES), "next", round);
    }

    Key job(long id) {
      return Key.tuple(letter(number), round, id);
    }
  }

  private static String letter(int queue) {
    return String.valueOf((char) ('a' + queue * LETTERS_APART));
  }

  @Override
  public String name() {
    return NAME;
  }

  /// Maps a random key, by its first letter, to a split key inside an active queue. The mapping
  /// preserves key order.
  @Override
  public Key splitKeyNear(Key drawn) {
    int letter = drawn.unsafeBytes()[0] - 'a';
    return new Queue(letter / LETTERS_APART, round()).job(1L + letter % LETTERS_APART);
  }

  private int round() {
    return submitted / JOBS_PER_ROUND;
  }

  @Override
  public Script next(SeededRandom chance) {
    Queue queue = new Queue((int) chance.between(0, QUEUES - 1), round());
    return chance.percent(25) ? audit(queue) : submit(queue, ++submitted);
  }

  private static Script submit(Queue queue, long job) {
    return new ProgramScript() {
      @Override
      public Program program() {
        Key counter = queue.counter();
        return Program.of(
            Syntax.put(counter, Syntax.get(counter).plus(1)),
            Syntax.put(
                Syntax.tuple(letter(queue.number()), queue.round(), Syntax.get(counter)),
                Syntax.number(job)));
      }

      @Override
      public List<Op> ops(List<Returning> returned) {
        return List.of(new Op.Append(queue.counter(), job));
      }
    };
  }

  private Script audit(Queue queue) {
    return new Script() {
      private long count;
      private List<Key> found = List.of();

      @Override
      public void run(RecordingTransaction tx) {
        tx.readUnrecorded(
            KeyRange.point(queue.counter()),
            counter -> {
              count = counter.isEmpty() ? 0 : number(counter.getFirst());
              tx.readUnrecorded(
                  KeyRange.tuple(letter(queue.number()), queue.round()), jobs -> commit(tx, jobs));
            });
      }

      private void commit(RecordingTransaction tx, List<Entry> jobs) {
        found = jobs.stream().map(Entry::key).toList();
        tx.ops()
            .add(
                new Op.ReadList(
                    queue.counter(), jobs.stream().map(QueueWorkload::number).toList()));
        tx.commit();
      }

      @Override
      public boolean isReadOnly() {
        return true;
      }

      @Override
      public void committed() {
        if (!found.equals(LongStream.rangeClosed(1, count).mapToObj(queue::job).toList())) {
          complaint =
              Optional.of("%s is %d, but the jobs are %s".formatted(queue.counter(), count, found));
        }
      }
    };
  }

  private static long number(Entry entry) {
    return entry.value().asNumber().orElseThrow();
  }

  @Override
  public List<Script> finish() {
    return IntStream.range(0, QUEUES * (round() + 1))
        .mapToObj(i -> audit(new Queue(i % QUEUES, i / QUEUES)))
        .toList();
  }

  @Override
  public Optional<String> violation() {
    return complaint;
  }
}
