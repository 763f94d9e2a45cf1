package example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;

@SpringBootApplication
public class Main {
  public static void main(String[] args) {
    try (var context =
        SpringApplication.run(Main.class, "--spring.datasource.url=jdbc:" + args[0])) {
      Notes notes = context.getBean(Notes.class);
      notes.deleteAllInBatch();
      notes.save(new Note());
      context.getBean(JdbcTemplate.class).update("update note set state = 'SENT'");
      System.out.println("notes sent: " + notes.findTop5ByStateOrderById(Note.State.SENT).size());
    }
  }
}
