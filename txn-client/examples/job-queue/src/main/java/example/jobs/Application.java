package example.jobs;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.Meridian;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/// Submits twelve jobs and runs them on four workers. `--meridian.url=...` selects the cluster.
@SpringBootApplication
public class Application {
  public static void main(String[] args) {
    SpringApplication.run(Application.class, args).close();
  }

  /// One connection serves all threads. Spring closes it at shutdown.
  @Bean
  Database database(@Value("${meridian.url:meridian://localhost:7101}") String url) {
    return Meridian.connect(url);
  }

  @Bean
  CommandLineRunner demo(JobQueue queue) {
    return args -> {
      for (int i = 1; i <= 12; i++) {
        queue.submit("invoice " + i, Instant.now());
      }
      try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
        var workers =
            Stream.generate(() -> CompletableFuture.runAsync(() -> work(queue), threads))
                .limit(4)
                .toList();
        workers.forEach(CompletableFuture::join);
      }
    };
  }

  private static void work(JobQueue queue) {
    while (true) {
      Optional<JobQueue.Job> job = queue.claim(Instant.now(), Duration.ofMinutes(1));
      if (job.isEmpty()) {
        return;
      }
      // Side effects belong outside transactions, which may be retried.
      System.out.println("sent " + job.get().payload());
      queue.complete(job.get());
    }
  }
}
