package meridian.identity;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.Digest;
import meridian.storage.StoreUnusable;

/// How far a data directory has advanced, by which peers recognize an old copy of it (rule I9). A
/// running server keeps raising a counter, and shows each value only once it is durable.
///
/// @param run a random id of the present process; 0 if it keeps no history
/// @param marks the last durable count of each recent run, oldest first
/// @param others marks that other disks have shown, by disk id. The file has all of them, and a
///   greeting those that their server has since contradicted
public record DiskHistory(long run, List<Mark> marks, SortedMap<Long, Mark> others) {
  public static final DiskHistory NONE = new DiskHistory(0, List.of(), new TreeMap<>());

  private static final int RUNS_MAX = 32;

  /// The run of the mark with which an accepted copy begins. No process has it.
  private static final long ACCEPTED = 0;

  private static final String FORMAT = "meridian-progress 1\n";

  /// A value of the counter, and the run that stored it. A copy that has run in isolation reaches
  /// the same counts as the original, but in other runs.
  public record Mark(long run, long count) {}

  public DiskHistory {
    marks = List.copyOf(marks);
    others = Collections.unmodifiableSortedMap(new TreeMap<>(others));
  }

  /// Returns a history that supersedes all earlier ones of its disk. Its count is the time, which
  /// no counter reaches by rising once a second.
  public static DiskHistory accepted(long nowMillis) {
    return new DiskHistory(ACCEPTED, List.of(new Mark(ACCEPTED, nowMillis)), new TreeMap<>());
  }

  /// Whether the directory has never had a mark that its disk id has shown.
  boolean lacks(Mark shown) {
    // Greetings of one process can overtake each other, since they travel on two streams.
    boolean isOfThisRun = shown.run() == run;
    boolean isTruncated =
        marks.size() == RUNS_MAX || marks.stream().anyMatch(mark -> mark.run() == ACCEPTED);
    boolean isForgotten = isTruncated && shown.count() < marks.getFirst().count();
    return run != 0
        && !isOfThisRun
        && !isForgotten
        && marks.stream()
            .noneMatch(own -> own.run() == shown.run() && own.count() >= shown.count());
  }

  Optional<Mark> last() {
    return marks.isEmpty() ? Optional.empty() : Optional.of(marks.getLast());
  }

  DiskHistory advanced() {
    List<Mark> next = new ArrayList<>(marks);
    next.removeIf(mark -> mark.run() == run);
    next.add(new Mark(run, last().map(Mark::count).orElse(0L) + 1));
    return new DiskHistory(
        run, next.subList(Math.max(0, next.size() - RUNS_MAX), next.size()), others);
  }

  DiskHistory withOthers(SortedMap<Long, Mark> shown) {
    return new DiskHistory(run, marks, shown);
  }

  /// Returns the content of the file `PROGRESS`. It ends with a checksum, since a wrong count could
  /// lock out a healthy server.
  public String encode() {
    StringBuilder text = new StringBuilder(FORMAT);
    marks.forEach(mark -> text.append("own " + mark.run() + " " + mark.count() + "\n"));
    others.forEach(
        (disk, mark) -> text.append(disk + " " + mark.run() + " " + mark.count() + "\n"));
    return text + "end " + new Digest().add(text.toString()).value() + "\n";
  }

  /// Returns the history with which a process starts.
  ///
  /// @param file the content of the file `PROGRESS`, if it exists
  /// @throws StoreUnusable if the file is damaged
  public static DiskHistory atStart(Optional<String> file, long run) {
    List<Mark> marks = new ArrayList<>();
    SortedMap<Long, Mark> others = new TreeMap<>();
    try {
      for (String[] words :
          file.orElse("")
              .lines()
              .map(line -> line.split(" ", -1))
              .filter(words -> words.length == 3)
              .toList()) {
        var mark = new Mark(Long.parseLong(words[1]), Long.parseLong(words[2]));
        if (words[0].equals("own")) {
          marks.add(mark);
        } else {
          others.put(Long.valueOf(words[0]), mark);
        }
      }
      var history = new DiskHistory(run, marks, others);
      if (file.stream().allMatch(history.encode()::equals)) {
        return history;
      }
    } catch (NumberFormatException unreadable) {
      // Reported below.
    }
    throw new StoreUnusable(
        "The file PROGRESS in the data directory is damaged. Replace the server or, if no other has its data, see `meridian offline accept-copy --help`.");
  }
}
