package meridian.mutants;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;

/// Runs tests or random simulations against a mutant to see whether they detect it.
final class MutantHunt {
  /// Swarm seeds that differ by a multiple of this number have the same workload.
  private static final long WORKLOAD_PERIOD = 20;

  /// The result of running random seeds against a mutant.
  ///
  /// @param seed the seed that detected the mutant, or the number of seeds tried
  /// @param how the failure message, or empty if the mutant survived all seeds
  record Result(Mutant mutant, long seed, Optional<String> how) {
    private static final int SHOWN_MAX = 110;

    boolean caught() {
      return how.isPresent();
    }

    @Override
    public String toString() {
      String text = how.orElse("survived; its test catches it").replace('\n', ' ');
      return "%-58s %s%4d  %s"
          .formatted(
              mutant.name(),
              caught() ? " " : ">",
              seed,
              text.substring(0, Math.min(SHOWN_MAX, text.length())));
    }
  }

  private MutantHunt() {}

  /// Runs the test that is meant to catch the mutant.
  ///
  /// @return the test's failure, or empty if the mutant survived
  static Optional<String> byTest(Mutant mutant) {
    return test(MutantLoader.of(mutant), mutant.test().orElseThrow());
  }

  /// Runs a limited number of random seeds, until one catches the mutant.
  ///
  /// @param first the seed to try first; a fifth of the runs have its workload
  /// @param kind the method of [Judge] that runs a seed
  static Result bySeeds(Mutant mutant, long first, long runsMax, String kind) {
    ClassLoader loader = MutantLoader.of(mutant);
    LongStream ofWorkload =
        LongStream.iterate(first, seed -> seed + WORKLOAD_PERIOD).limit(Math.ceilDiv(runsMax, 5));
    long[] seeds =
        LongStream.concat(ofWorkload, LongStream.rangeClosed(1, runsMax))
            .distinct()
            .limit(runsMax)
            .toArray();
    for (long seed : seeds) {
      Optional<String> how = judge(loader, kind, seed);
      if (how.isPresent()) {
        // A seed that also fails without a mutant would appear to catch every mutant.
        ClassLoader unchanged = MutantLoader.ofNothing();
        if (judge(unchanged, kind, seed).isPresent()) {
          throw new AssertionError("it fails without a mutant too: " + how.get());
        }
        return new Result(mutant, seed, how);
      }
    }
    return new Result(mutant, runsMax, Optional.empty());
  }

  /// Runs a test on the classes of `loader`, and returns its failure, if any.
  ///
  /// @param name the test, as `class#method`
  static Optional<String> test(ClassLoader loader, String name) {
    return onNewThread(name, () -> runTest(loader, name));
  }

  /// Runs a task on a new thread. A reused thread would pass its interrupt status to the next test,
  /// and its thread-local values would keep every mutant's classes in memory.
  private static Optional<String> onNewThread(String name, Supplier<Optional<String>> run) {
    return CompletableFuture.supplyAsync(run, Thread.ofPlatform().name(name)::start).join();
  }

  /// Any exception exposes a mutant, with two exceptions. Other tests share the heap, and a class
  /// that does not link means that the mutant changed a signature instead of a rule.
  private static Optional<String> failure(InvocationTargetException thrown) {
    if (thrown.getCause() instanceof OutOfMemoryError error) {
      throw new IllegalStateException(Thread.currentThread().getName() + " ran out of heap", error);
    }
    if (thrown.getCause() instanceof IncompatibleClassChangeError error) {
      throw new IllegalStateException(Thread.currentThread().getName() + " does not link", error);
    }
    return Optional.of(String.valueOf(thrown.getCause()));
  }

  private static Optional<String> runTest(ClassLoader loader, String name) {
    int at = name.indexOf('#');
    try {
      Class<?> type = loader.loadClass(name.substring(0, at));
      Constructor<?> constructor = type.getDeclaredConstructor();
      Method method = type.getDeclaredMethod(name.substring(at + 1));
      constructor.setAccessible(true);
      method.setAccessible(true);
      invoke(method, constructor.newInstance());
      return Optional.empty();
    } catch (InvocationTargetException thrown) {
      return failure(thrown);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Supplies temporary directories, and runs the set-up and tear-down methods, as JUnit would.
  private static void invoke(Method method, Object test) throws ReflectiveOperationException {
    var folders = new ArrayList<Path>();
    try {
      try {
        for (Field field : AnnotationSupport.findAnnotatedFields(test.getClass(), TempDir.class)) {
          folders.add(Files.createTempDirectory("mutant"));
          field.setAccessible(true);
          field.set(test, folders.getLast());
        }
        invokeAll(BeforeAll.class, test, folders);
        try {
          invokeAll(BeforeEach.class, test, folders);
          try {
            method.invoke(test);
          } finally {
            invokeAll(AfterEach.class, test, folders);
          }
        } finally {
          invokeAll(AfterAll.class, test, folders);
        }
      } finally {
        for (Path folder : folders) {
          try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList().reversed()) {
              Files.delete(file);
            }
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// @param folders receives the temporary directories that the methods take as parameters
  private static void invokeAll(Class<? extends Annotation> kind, Object test, List<Path> folders)
      throws ReflectiveOperationException, IOException {
    HierarchyTraversalMode order =
        kind.equals(BeforeAll.class) || kind.equals(BeforeEach.class)
            ? HierarchyTraversalMode.TOP_DOWN
            : HierarchyTraversalMode.BOTTOM_UP;
    for (Method method : AnnotationSupport.findAnnotatedMethods(test.getClass(), kind, order)) {
      int first = folders.size();
      for (int i = 0; i < method.getParameterCount(); i++) {
        folders.add(Files.createTempDirectory("mutant"));
      }
      method.setAccessible(true);
      method.invoke(test, folders.subList(first, folders.size()).toArray());
    }
  }

  private static Optional<String> judge(ClassLoader loader, String kind, long seed) {
    return onNewThread(kind + " " + seed, () -> runSeed(loader, kind, seed));
  }

  private static Optional<String> runSeed(ClassLoader loader, String kind, long seed) {
    try {
      Method run = loader.loadClass("meridian.mutants.Judge").getMethod(kind, Long.class);
      return ((Optional<?>) run.invoke(null, seed)).map(String::valueOf);
    } catch (InvocationTargetException thrown) {
      return failure(thrown);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
