package example.jobs;

import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import meridian.client.Database;
import meridian.client.Meridian;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/// Submits jobs with short delays, and runs four workers. `--meridian.url=...` selects the cluster.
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
  CommandLineRunner demo(JobQueue queue, Worker worker, @Value("${invoices:12}") int invoices) {
    return args -> {
      for (int i = 1; i <= invoices; i++) {
        queue.submit("invoice " + i, Duration.ofMillis(20L * i));
      }
      Callable<Void> work =
          () -> {
            worker.run();
            return null;
          };
      try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
        for (var finished : threads.invokeAll(Collections.nCopies(4, work))) {
          finished.get();
        }
      }
    };
  }
}
