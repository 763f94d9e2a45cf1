package meridian.server.monitor;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.admin.SqlActivity;
import meridian.admin.SqlRequest.Next;
import meridian.admin.SqlRequest.Poll;
import meridian.admin.SqlRequest.Question;

/// The gateways that poll this node, and the questions that they have yet to answer. Thread-safe.
public final class PollingGateways {
  /// How long a poll waits for a question, and a question for its answer.
  public static final Duration WAIT = Duration.ofSeconds(3);

  private static final Duration FORGET_AFTER = Duration.ofSeconds(15);
  private static final int GATEWAYS_MAX = 1_000;
  private static final int QUESTIONS_MAX = 64;

  private record Asked(Next next, CompletableFuture<SqlActivity> answer) {}

  private static final class Gateway {
    final Deque<Asked> unsent = new ArrayDeque<>();
    Optional<Asked> sent = Optional.empty();
    CompletableFuture<Next> poll = CompletableFuture.completedFuture(Next.NOTHING);
    String name = "";
    long heardNanos;

    void sendNext() {
      // A cancellation that was delivered after its timeout could hit a later statement.
      unsent.removeIf(asked -> asked.answer.isDone());
      if (!unsent.isEmpty() && poll.complete(unsent.getFirst().next)) {
        sent = Optional.of(unsent.removeFirst());
      }
    }
  }

  private final Map<String, Gateway> byId = new TreeMap<>();

  /// Starts at random, so that an answer to a question from before a restart, which may concern
  /// another user, matches no new question.
  private long lastNumber = new SecureRandom().nextLong();

  /// Accepts a gateway's answer, and returns its next question. A first poll returns at once.
  public synchronized CompletableFuture<Next> poll(Poll poll) {
    forgetSilent();
    boolean isNew = !byId.containsKey(poll.id());
    if (poll.id().isEmpty() || poll.id().length() + poll.name().length() > 400) {
      throw new IllegalArgumentException(
          "a gateway needs an id and a name of at most 400 characters");
    }
    if (isNew && byId.size() >= GATEWAYS_MAX) {
      throw new IllegalArgumentException("a node serves at most " + GATEWAYS_MAX + " gateways");
    }
    Gateway gateway = byId.computeIfAbsent(poll.id(), _ -> new Gateway());
    gateway.name = poll.name();
    gateway.heardNanos = System.nanoTime();
    gateway
        .sent
        .filter(asked -> asked.next.number() == poll.answered())
        .ifPresent(asked -> poll.answer().ifPresent(asked.answer::complete));
    gateway.sent = Optional.empty();
    if (!isNew) {
      gateway.poll = orAfterWait(Next.NOTHING);
      gateway.sendNext();
    }
    return gateway.poll;
  }

  /// Asks every gateway. One that does not answer in time yields a warning.
  public synchronized List<CompletableFuture<SqlActivity>> ask(Question question) {
    forgetSilent();
    var answers = new ArrayList<CompletableFuture<SqlActivity>>();
    for (Gateway gateway : byId.values()) {
      answers.add(
          orAfterWait(SqlActivity.warning("gateway " + gateway.name + " has not answered")));
      if (gateway.unsent.size() < QUESTIONS_MAX) {
        gateway.unsent.add(
            new Asked(new Next(++lastNumber, Optional.of(question)), answers.getLast()));
      }
      gateway.sendNext();
    }
    return answers;
  }

  private void forgetSilent() {
    byId.values()
        .removeIf(gateway -> System.nanoTime() - gateway.heardNanos > FORGET_AFTER.toNanos());
  }

  private static <T> CompletableFuture<T> orAfterWait(T fallback) {
    return new CompletableFuture<T>()
        .completeOnTimeout(fallback, WAIT.toMillis(), TimeUnit.MILLISECONDS);
  }
}
