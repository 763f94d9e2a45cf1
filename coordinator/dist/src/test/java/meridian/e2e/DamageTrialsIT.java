package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.exit.ExitCode;
import meridian.files.FileTrees;
import meridian.harness.cluster.Processes;
import meridian.launch.ClusterLauncher;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Damages one file of a sole server, starts the server, and reads everything. No peer can mask a
/// wrong answer. Each trial starts from a fresh copy of a store that was stopped or killed.
///
/// For more trials: `-Dmeridian.trials.from=1 -Dmeridian.trials.to=1000`.
class DamageTrialsIT {
  private static final String SERVER = "server";
  private static final int KEYS = 6_000;
  private static final int KEYS_PER_READ = 500;
  private static final int SECTOR_BYTES = 512;
  private static final int BLOCK_BYTES = 4096;
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(4);

  private enum Fault {
    FLIPPED_BIT,
    ZEROED_SECTOR,
    ZEROED_BLOCK,
    LOST_WRITE,
    MISDIRECTED_WRITE,
    TRUNCATION,
    OUTDATED_FILE,
    DELETION
  }

  private enum Outcome {
    RIGHT,
    REFUSED_READS,
    REFUSED_TO_RUN,
    CRASHED,
    WRONG
  }

  /// A data directory, and the keys that it must hold.
  private record Image(Map<Path, byte[]> files, NavigableMap<Key, Value> keys) {}

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private Processes processes;
  private int port;

  @AfterEach
  void end() {
    processes.close();
  }

  @Test
  void noDamageGivesAWrongAnswerOrACrash() throws Exception {
    processes = new Processes(folder);
    port = Processes.freePorts(1).getFirst();
    List<Image> images = writeImages();
    restore(images.getLast().files());
    assertEquals(Outcome.RIGHT, read(images.getLast().keys()), "without damage");

    Map<Outcome, Integer> counts = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    int last = Integer.getInteger("meridian.trials.to", 8);
    for (int trial = Integer.getInteger("meridian.trials.from", 1); trial <= last; trial++) {
      var random = new Random(trial * 0x9E3779B97F4A7C15L);
      int chosen = 1 + random.nextInt(images.size() - 1);
      Image image = images.get(chosen);
      Fault fault = Fault.values()[trial % Fault.values().length];
      Path file = restoreWith(fault, image.files(), images.get(chosen - 1).files(), random);
      Outcome outcome = read(image.keys());
      counts.merge(outcome, 1, Integer::sum);
      String line =
          "trial %d: %s in %s of image %d: %s".formatted(trial, fault, file, chosen, outcome);
      System.out.println(line + (outcome == Outcome.RIGHT ? "" : "; " + processes.logTail(SERVER)));
      if (outcome == Outcome.WRONG || outcome == Outcome.CRASHED) {
        failures.add(line + "\n" + processes.said(SERVER));
      }
    }
    System.out.println(counts);
    assertEquals(List.of(), failures);
  }

  /// Returns three generations of a store. The last has commits that only its log holds.
  private List<Image> writeImages() throws Exception {
    var keys = new TreeMap<Key, Value>();
    var random = new Random(1);
    List<Image> images = new ArrayList<>();
    for (int generation = 0; generation < 3; generation++) {
      boolean isKilled = generation == 2;
      assertTrue(start(isKilled ? "99999h" : "200ms"), processes.said(SERVER));
      processes.createCluster(SERVER, "127.0.0.1:" + port);
      try (Database db = Meridian.connect("127.0.0.1:" + port)) {
        for (int commit = generation == 0 ? 40 : 10; commit > 0; commit--) {
          commit(db, keys, random);
        }
      }
      if (isKilled) {
        awaitDurableLength();
        processes.kill(SERVER);
      } else {
        processes.terminate(SERVER);
        assertEquals(ExitCode.OK, processes.exitCode(SERVER));
      }
      images.add(new Image(readFiles(), new TreeMap<>(keys)));
    }
    return images;
  }

  /// Until `HEAD` covers them, the log's last batches cannot be told from an interrupted write.
  private void awaitDurableLength() throws Exception {
    Path head = data().resolve("log/HEAD");
    byte[] before = Files.readAllBytes(head);
    Look.await("HEAD is rewritten", () -> !Arrays.equals(before, Files.readAllBytes(head)));
  }

  /// Deletes a range and some keys, and writes others, in all shards.
  private static void commit(Database db, NavigableMap<Key, Value> keys, Random random) {
    int first = random.nextInt(KEYS - 20);
    keys.subMap(key(first), key(first + 20)).clear();
    db.deleteRange(KeyRange.of(key(first), key(first + 20)));
    Map<Key, Optional<Value>> changes = new TreeMap<>();
    for (int i = 0; i < 200; i++) {
      Value value = Value.utf8(Long.toString(random.nextLong()).repeat(10));
      changes.put(key(random.nextInt(KEYS)), Optional.of(value).filter(_ -> random.nextInt(8) > 0));
    }
    db.transact(
        tx -> {
          changes.forEach(
              (key, value) -> value.ifPresentOrElse(put -> tx.put(key, put), () -> tx.delete(key)));
        });
    changes.forEach((key, value) -> keys.compute(key, (_, _) -> value.orElse(null)));
  }

  private static Key key(int number) {
    return Key.utf8("k%05d".formatted(number));
  }

  private Path data() {
    return folder.resolve("data");
  }

  private Map<Path, byte[]> readFiles() throws IOException {
    Map<Path, byte[]> files = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(data())) {
      Path spares = data().resolve("state/spare"); // They are empty, and never read.
      for (Path path :
          paths.filter(Files::isRegularFile).filter(file -> !file.startsWith(spares)).toList()) {
        files.put(data().relativize(path), Files.readAllBytes(path));
      }
    }
    return files;
  }

  private void restore(Map<Path, byte[]> files) throws IOException {
    FileTrees.delete(data());
    for (Map.Entry<Path, byte[]> file : files.entrySet()) {
      Path path = data().resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.write(path, file.getValue());
    }
  }

  /// Restores an image with a fault that changes one file, and returns that file. Each directory is
  /// equally likely, so that the many tables do not crowd out the catalog.
  private Path restoreWith(
      Fault fault, Map<Path, byte[]> files, Map<Path, byte[]> earlier, Random random)
      throws IOException {
    Map<String, List<Path>> directories =
        files.keySet().stream()
            .filter(file -> !usedBlocks(files.get(file), new byte[0]).isEmpty())
            .filter(file -> !file.endsWith("lock.mdb")) // LMDB initializes it at each start.
            .collect(
                Collectors.groupingBy(
                    file -> String.valueOf(file.getParent()), TreeMap::new, Collectors.toList()));
    while (true) {
      Path file = pick(pick(List.copyOf(directories.values()), random), random);
      byte[] intact = files.get(file);
      Map<Path, byte[]> damaged = new TreeMap<>(files);
      damage(fault, intact, earlier.getOrDefault(file, new byte[0]), random)
          .ifPresentOrElse(bytes -> damaged.put(file, bytes), () -> damaged.remove(file));
      if (!Arrays.equals(damaged.get(file), intact)) {
        restore(damaged);
        return file;
      }
    }
  }

  /// Returns a file's content after a fault; empty if the file is gone.
  private static Optional<byte[]> damage(
      Fault fault, byte[] intact, byte[] earlier, Random random) {
    List<Integer> used = usedBlocks(intact, new byte[0]);
    List<Integer> rewritten = usedBlocks(intact, earlier);
    int block = pick(fault == Fault.LOST_WRITE && !rewritten.isEmpty() ? rewritten : used, random);
    int length = Math.min(BLOCK_BYTES, intact.length - block);
    int at = block + random.nextInt(length);
    int sector = at - at % SECTOR_BYTES;
    byte[] none = new byte[0];
    return switch (fault) {
      case FLIPPED_BIT -> {
        byte[] flipped = {(byte) (intact[at] ^ (1 << random.nextInt(Byte.SIZE)))};
        yield overwrite(intact, at, flipped);
      }
      case ZEROED_SECTOR -> overwrite(intact, sector, new byte[SECTOR_BYTES]);
      case ZEROED_BLOCK -> overwrite(intact, block, blockAt(none, 0));
      case LOST_WRITE -> overwrite(intact, block, blockAt(earlier, block));
      case MISDIRECTED_WRITE -> overwrite(intact, block, blockAt(intact, pick(used, random)));
      case TRUNCATION -> Optional.of(Arrays.copyOf(intact, at));
      case OUTDATED_FILE -> Optional.of(earlier);
      case DELETION -> Optional.empty();
    };
  }

  private static Optional<byte[]> overwrite(byte[] intact, int at, byte[] bytes) {
    byte[] damaged = intact.clone();
    System.arraycopy(bytes, 0, damaged, at, Math.min(bytes.length, intact.length - at));
    return Optional.of(damaged);
  }

  /// Returns the offsets of the blocks that differ from an earlier content.
  private static List<Integer> usedBlocks(byte[] content, byte[] earlier) {
    List<Integer> offsets = new ArrayList<>();
    for (int at = 0; at < content.length; at += BLOCK_BYTES) {
      if (!Arrays.equals(blockAt(content, at), blockAt(earlier, at))) {
        offsets.add(at);
      }
    }
    return offsets;
  }

  private static byte[] blockAt(byte[] content, int at) {
    int from = Math.min(at, content.length);
    return Arrays.copyOfRange(content, from, from + BLOCK_BYTES);
  }

  private static <T> T pick(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }

  /// Starts the server, and returns whether it listens.
  private boolean start(String flushAfter) throws Exception {
    Files.writeString(
        folder.resolve("node.yaml"),
        """
        cluster:
          cluster: trials
          nodes: [{id: 1, region: a, host: 127.0.0.1, port: %d}]
          shards: {split: [k03000]}
        node: 1
        data: data
        tuning: {flush-after: %s}
        """
            .formatted(port, flushAfter));
    Files.deleteIfExists(processes.log(SERVER));
    processes.start(SERVER, "server", "--config", "node.yaml");
    Look.await(
        "it listens or exits",
        () ->
            !processes.isAlive(SERVER)
                || processes.said(SERVER).contains(ClusterLauncher.LISTENING));
    return processes.isAlive(SERVER);
  }

  private Outcome read(NavigableMap<Key, Value> expected) throws Exception {
    List<Outcome> outcomes = new ArrayList<>();
    if (start("10s")) {
      Options options = Options.defaults().withTimeout(READ_TIMEOUT);
      try (Database db = Meridian.connect("127.0.0.1:" + port, options);
          var readers = Executors.newVirtualThreadPerTaskExecutor()) {
        // A shard without its log never answers, so the timeouts must not add up.
        for (Future<Outcome> outcome : readers.invokeAll(reads(db, expected))) {
          outcomes.add(outcome.get());
        }
      } catch (MeridianException unreachable) {
        outcomes.add(Outcome.REFUSED_READS);
      }
    }
    processes.ended(SERVER).ifPresent(code -> outcomes.add(ofExit(code)));
    processes.kill(SERVER);
    return Collections.max(outcomes);
  }

  /// Returns strict gets and scans that together cover all keys twice.
  private static List<Callable<Outcome>> reads(Database db, NavigableMap<Key, Value> expected) {
    List<Callable<Outcome>> reads = new ArrayList<>();
    for (int from = 0; from < KEYS; from += KEYS_PER_READ) {
      int to = from + KEYS_PER_READ;
      KeyRange range = KeyRange.of(key(from), key(to));
      List<Key> keys = IntStream.range(from, to).mapToObj(DamageTrialsIT::key).toList();
      Map<Key, Value> part = new TreeMap<>(expected.subMap(key(from), key(to)));
      reads.add(() -> judge(part, () -> db.getAll(keys)));
      reads.add(() -> judge(part, () -> scan(db, range)));
    }
    return reads;
  }

  private static Map<Key, Value> scan(Database db, KeyRange range) {
    Map<Key, Value> found = new TreeMap<>();
    db.scan(range).list().forEach(entry -> found.put(entry.key(), entry.value()));
    return found;
  }

  private static Outcome judge(Map<Key, Value> expected, Supplier<Map<Key, Value>> read) {
    try {
      Map<Key, Value> found = read.get();
      List<Key> wrong =
          Stream.concat(expected.keySet().stream(), found.keySet().stream())
              .filter(key -> !Objects.equals(expected.get(key), found.get(key)))
              .toList();
      if (!wrong.isEmpty()) {
        Key first = wrong.getFirst();
        System.out.printf(
            "wrong: %s is %s instead of %s; all: %s%n",
            first, found.get(first), expected.get(first), wrong);
        return Outcome.WRONG;
      }
      return Outcome.RIGHT;
    } catch (MeridianException refused) {
      return Outcome.REFUSED_READS;
    }
  }

  /// A refusal has one of the exit codes that name the data directory or the disk.
  private static Outcome ofExit(int code) {
    return List.of(ExitCode.DATA, ExitCode.CANNOT_CREATE, ExitCode.IO, ExitCode.CONFIG)
            .contains(code)
        ? Outcome.REFUSED_TO_RUN
        : Outcome.CRASHED;
  }
}
