package meridian.federation.validate;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.sending.OutboxRules;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.PeerKeys;
import meridian.model.RequestResults;
import meridian.model.Value;
import meridian.model.Write;
import meridian.program.Procedure;
import meridian.program.ProgramCall;
import meridian.program.RecordedCalls;
import meridian.program.Step;

/// Checks which keys a member may write, directly or through an agreed procedure, so that it cannot
/// modify keys outside the granted prefixes (rule J3). No prefix grants another member's
/// [RequestResults] (rule U7).
public final class WriteRights {
  /// A parameter of this name must hold the name of the calling member.
  public static final String CALLER = "caller";

  /// @param isRecorded whether this is the form that stores its result (rule U8)
  private record Agreed(Procedure procedure, List<Key> writable, boolean isRecorded) {}

  private final Configuration configuration;

  /// The agreed procedures, keyed by their steps, since a call carries no procedure name.
  private final Map<List<Step>, List<Agreed>> procedures = new LinkedHashMap<>();

  public WriteRights(Configuration configuration) {
    this.configuration = configuration;
    for (var agreed : configuration.procedures()) {
      try {
        Procedure parsed = Procedure.parse(agreed.source().toUtf8());
        add(parsed.program().steps(), new Agreed(parsed, agreed.writable(), false));
        if (configuration.storesRequestResults()) {
          add(RecordedCalls.steps(parsed.program()), new Agreed(parsed, agreed.writable(), true));
        }
      } catch (IllegalArgumentException unreadable) {
        // An unparsable procedure grants no rights. Throwing would stop every replica at the block
        // that logs it.
      }
    }
  }

  private void add(List<Step> steps, Agreed agreed) {
    procedures.computeIfAbsent(steps, _ -> new ArrayList<>()).add(agreed);
  }

  /// The agreed procedures that can be called.
  public List<Procedure> procedures() {
    return procedures.values().stream()
        .flatMap(List::stream)
        .filter(agreed -> !agreed.isRecorded)
        .map(Agreed::procedure)
        .toList();
  }

  /// Returns the reason why a member may not write a key directly, or empty if it may.
  public Optional<AbortReason> refusal(int member, Write write) {
    Optional<Member> writer = configuration.member(member);
    if (writer.isEmpty()) {
      return invalid("only the voting members of a federation may write");
    }
    return write instanceof Write.Delete && isAbandonedResult(write.key())
        ? Optional.empty()
        : refusalOfPeerKey(write).or(() -> refusalOfKey(writer.get(), write.key()));
  }

  private Optional<AbortReason> refusalOfPeerKey(Write write) {
    return configuration.reservesPeerKeys() && PeerKeys.ALL.contains(write.key())
        ? OutboxRules.complaintAbout(write, configuration.peers())
            .map(why -> AbortReason.at(AbortReason.Kind.INVALID, write.key(), why))
        : Optional.empty();
  }

  private Optional<AbortReason> refusalOfKey(Member writer, Key key) {
    return isResultOf(writer, key)
        ? Optional.empty()
        : outside(writer.writable(), writer.name(), key);
  }

  private boolean isResult(Key key) {
    return configuration.storesRequestResults() && RequestResults.ALL.contains(key);
  }

  private boolean isResultOf(Member member, Key key) {
    return isResult(key) && RequestResults.of(member.organization()).contains(key);
  }

  /// Whether a result belongs to no current member, so that any may delete it (rule U9).
  private boolean isAbandonedResult(Key key) {
    return isResult(key) && configuration.members().stream().noneMatch(one -> isResultOf(one, key));
  }

  /// Returns the reason why a member may not run a program, or empty if it may.
  public Optional<AbortReason> refusal(int member, ProgramCall call) {
    if (call.program().expiresKeys()) {
      return invalid("a federation does not support expiry: delete the key explicitly");
    }
    Optional<Member> caller = configuration.member(member);
    if (caller.isEmpty()) {
      return invalid("only the voting members of a federation may run programs");
    }
    Optional<AbortReason> refusal = firstRefusal(call, key -> refusalOfKey(caller.get(), key));
    for (Agreed agreed : procedures.getOrDefault(call.program().steps(), List.of())) {
      if (refusal.isPresent()) {
        refusal = refusalOfCall(agreed, caller.get(), call);
      }
    }
    return refusal.or(() -> refusalOfPeerKeys(call));
  }

  private Optional<AbortReason> refusalOfPeerKeys(ProgramCall call) {
    Set<Key> deleted =
        call.footprint().writes().stream().anyMatch(this::isReceived)
            ? call.onlyDeleted()
            : Collections.emptySortedSet();
    return firstRefusal(
        call,
        key ->
            refusalOfPeerKey(
                deleted.contains(key) ? new Write.Delete(key) : new Write.Computed(key)));
  }

  /// Whether a key is in the inbox of a current or former peer.
  private boolean isReceived(Key key) {
    return PeerKeys.isIncoming(key)
        && PeerKeys.peerOf(key).filter(configuration.peers().ids()::containsKey).isPresent();
  }

  /// A member that deletes a message before another has read it would drop it. So the right must
  /// name the inbox, and the right to write all keys does not include it (rule Z32).
  private static Optional<AbortReason> unconsumable(List<Key> prefixes, String writer, Key key) {
    String peer = PeerKeys.peerOf(key).orElseThrow();
    Key inbox = PeerKeys.consumable(peer, Key.EMPTY);
    Key message = PeerKeys.consumable(peer, PeerKeys.incomingName(peer, key));
    return prefixes.stream().anyMatch(one -> one.startsWith(inbox) && message.startsWith(one))
        ? Optional.empty()
        : Optional.of(
            AbortReason.at(
                AbortReason.Kind.INVALID,
                key,
                writer + " may not delete this message: grant `consume` in the cluster file"));
  }

  private Optional<AbortReason> refusalOfCall(Agreed agreed, Member caller, ProgramCall call) {
    Map<String, Value> arguments = new TreeMap<>(call.arguments());
    if (agreed.isRecorded) {
      // The caller chooses what is stored under this key, so the procedure's rights must not apply.
      Key resultKey =
          Key.wrap(arguments.getOrDefault(RecordedCalls.KEY, Value.EMPTY).unsafeBytes());
      if (!isResultOf(caller, resultKey)) {
        return invalid("a call must store its result among those of its own member");
      }
      arguments.remove(RecordedCalls.KEY);
      arguments.remove(RecordedCalls.CONTENT);
    }
    try {
      agreed.procedure.check(arguments);
    } catch (IllegalArgumentException mismatch) {
      return invalid(String.valueOf(mismatch.getMessage()));
    }
    Value name = Value.utf8(caller.name());
    if (!call.arguments().getOrDefault(CALLER, name).equals(name)) {
      return invalid(
          "the argument caller of %s must be the calling member's name: pass '%s'"
              .formatted(agreed.procedure.name(), caller.name()));
    }
    return firstRefusal(
        call,
        key ->
            agreed.isRecorded && isResultOf(caller, key)
                ? Optional.empty()
                : outside(agreed.writable, "the procedure " + agreed.procedure.name(), key));
  }

  private static Optional<AbortReason> firstRefusal(
      ProgramCall call, Function<Key, Optional<AbortReason>> check) {
    return call.footprint().writes().stream().map(check).flatMap(Optional::stream).findFirst();
  }

  private Optional<AbortReason> outside(List<Key> prefixes, String writer, Key key) {
    if (isResult(key)) {
      return Optional.of(
          AbortReason.at(
              AbortReason.Kind.INVALID,
              key,
              writer + " may not write this key: it is reserved for a member's request ids"));
    }
    if (isReceived(key)) {
      return unconsumable(prefixes, writer, key);
    }
    for (Key prefix : prefixes) {
      if (key.startsWith(prefix)) {
        return Optional.empty();
      }
    }
    return Optional.of(
        AbortReason.at(
            AbortReason.Kind.INVALID,
            key,
            writer
                + " may not write this key: use a prefix that the federation's configuration grants"));
  }

  static Optional<AbortReason> invalid(String detail) {
    return Optional.of(AbortReason.of(AbortReason.Kind.INVALID, detail));
  }
}
