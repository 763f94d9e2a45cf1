package meridian.txn;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.program.Procedure;
import meridian.program.Signature;
import meridian.txn.ClientMessage.Reply;
import meridian.txn.Questions.Asked;

/// The procedures that a cluster keeps, as a session knows them.
///
/// Whoever calls one has it sent here first, and then runs it as any program. So a call keeps to
/// its version however often it is sent, and no shard depends on what is kept. What was found is
/// taken for the newest for a moment: one that is called all the time is not asked for each time.
public final class StoredProcedures {
  private static final long FRESH_MICROS = 500_000;

  private record Known(Procedure procedure, long askedMicros) {}

  private final Questions questions;
  private final Questions questionsWithTuples;
  private final Questions questionsWithExpiry;
  private final Requests requests;

  /// By what was asked for: a name, `@` and a version, 0 being the newest.
  private final Map<String, Known> known = new TreeMap<>();

  StoredProcedures(Session session, Requests requests) {
    this.questions = new Questions(session, requests, "does not support stored procedures");
    this.questionsWithTuples = new Questions(session, requests, "has no computed tuples");
    this.questionsWithExpiry = new Questions(session, requests, "has no expiry");
    this.requests = requests;
  }

  /// Finds one.
  ///
  /// @param version 0 for the newest
  public void find(String name, int version, long timeoutMicros, Consumer<Answer<Procedure>> done) {
    String wanted = name + "@" + version;
    long nowMicros = requests.timers().nowMicros();
    known.values().removeIf(one -> nowMicros - one.askedMicros() > FRESH_MICROS);
    Known found = known.get(wanted);
    if (found != null) {
      done.accept(new Answer.Ok<>(found.procedure()));
      return;
    }
    questions.ask(
        id -> new ClientMessage.FindProcedure(id, name, version),
        timeoutMicros,
        new Asked<>(
            StoredProcedures::found,
            procedure -> known.put(wanted, new Known(procedure, nowMicros)),
            done));
  }

  /// Has one kept. To do that again changes nothing.
  public void create(Procedure procedure, long timeoutMicros, Consumer<Answer<Procedure>> done) {
    Questions asking = procedure.program().computesTuples() ? questionsWithTuples : questions;
    if (procedure.program().expiresKeys()) {
      asking = questionsWithExpiry;
    }
    asking.ask(
        id -> new ClientMessage.CreateProcedure(id, procedure),
        timeoutMicros,
        new Asked<>(StoredProcedures::found, created -> known.clear(), done));
  }

  /// Lists all.
  public void list(long timeoutMicros, Consumer<Answer<List<Signature>>> done) {
    questions.ask(
        ClientMessage.ListProcedures::new,
        timeoutMicros,
        new Asked<>(StoredProcedures::listed, all -> {}, done));
  }

  /// Takes one away.
  ///
  /// @param version 0 for all
  /// @param done told what is gone
  public void remove(
      String name, int version, long timeoutMicros, Consumer<Answer<List<Signature>>> done) {
    questions.ask(
        id -> new ClientMessage.RemoveProcedure(id, name, version),
        timeoutMicros,
        new Asked<>(StoredProcedures::listed, gone -> known.clear(), done));
  }

  private static Optional<Procedure> found(Reply reply) {
    return reply instanceof ClientMessage.ProcedureFound found
        ? Optional.of(found.procedure())
        : Optional.empty();
  }

  private static Optional<List<Signature>> listed(Reply reply) {
    return reply instanceof ClientMessage.ProceduresListed listed
        ? Optional.of(listed.signatures())
        : Optional.empty();
  }
}
