package example;

import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;
import java.util.UUID;

@Entity
public class Note {
  enum State {
    DRAFT,
    SENT
  }

  @Id UUID id = UUID.randomUUID();

  @Enumerated(EnumType.STRING)
  State state = State.DRAFT;
}
