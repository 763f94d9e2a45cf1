package meridian.identity;

/// Whether a node exchanges messages with a peer that has greeted it.
public sealed interface Verdict {
  Verdict ADMIT = new Admit();

  record Admit() implements Verdict {}

  /// The stream stays open for further greetings, and carries no messages.
  record Wait(String why) implements Verdict {}

  /// The stream is closed.
  record Refuse(String why) implements Verdict {}
}
