package meridian.federation.courier;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.federation.entry.Arrival;
import meridian.federation.entry.PeerConfiguration;
import meridian.federation.entry.PeerSubmission;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Roster;
import meridian.federation.membership.SigningDomain;
import meridian.federation.sending.ArrivalRules;
import meridian.federation.sending.Channel;
import meridian.ledger.format.Hash;
import meridian.node.Now;

/// What a server has verified of one peer's shipments, and its chain still lacks. It keeps one run
/// of configurations and one announcement, however much the peer's servers send (rule Z30).
final class Reception {
  private static final long RESUBMIT_MICROS = 200_000;

  private List<PeerConfiguration> configurations = List.of();
  private Optional<Arrival> newest = Optional.empty();

  /// The peer's configuration in the chain at the last submission.
  private int submittedAfter;

  private long resubmitAtMicros;

  /// Keeps what is new in a shipment.
  ///
  /// @throws InvalidChain if that is not authentic
  void add(Shipment shipment, Hash source, Channel channel, SigningDomain own) {
    Roster signers = channel.peer().signers();
    List<PeerConfiguration> run = new ArrayList<>();
    for (ProvenConfiguration next : shipment.configurations()) {
      if (next.configuration().number() == signers.number() + 1) {
        run.add(verified(new PeerConfiguration(source, signers, next), own));
        signers = Roster.of(next.configuration()).signers();
      }
    }
    if (!run.isEmpty() && reach(run) > reach(configurations)) {
      configurations = run;
      resubmitAtMicros = Long.MIN_VALUE;
    }
    var arrival = new Arrival(source, signers, shipment.proven(), shipment.messages(), List.of());
    if (shipment.proven().proof().configuration() == signers.number()
        && arrival.announcement().round() > channel.heard().round()
        && newest.filter(held -> !supersedes(arrival, held)).isEmpty()) {
      CodecSupport.require(
          arrival.messages().size() == arrival.announcement().count(),
          "a shipment lacks its batch");
      newest = Optional.of(verified(arrival, own));
      resubmitAtMicros = Long.MIN_VALUE;
    }
  }

  /// The configuration counts first, since retired keys could sign any round.
  private static boolean supersedes(Arrival one, Arrival other) {
    return one.signers().number() == other.signers().number()
        ? one.announcement().round() > other.announcement().round()
        : one.signers().number() > other.signers().number();
  }

  private static int reach(List<PeerConfiguration> run) {
    return run.isEmpty() ? 0 : run.getLast().next().configuration().number();
  }

  private static <T extends PeerSubmission> T verified(T submission, SigningDomain own) {
    CodecSupport.require(submission.isAuthentic(own), "a shipment is not authentic");
    return submission;
  }

  /// Returns what to submit now, given the applied chain.
  Optional<PeerSubmission> due(Channel channel, ArrivalRules rules, Now now) {
    int followed = channel.peer().number();
    if (followed == submittedAfter && now.monotonicMicros() < resubmitAtMicros) {
      return Optional.empty();
    }
    submittedAfter = followed;
    resubmitAtMicros = now.monotonicMicros() + RESUBMIT_MICROS;
    configurations =
        configurations.stream().filter(change -> change.signers().number() >= followed).toList();
    newest =
        newest.filter(
            held ->
                held.signers().number() >= followed
                    && held.announcement().round() > channel.heard().round());
    return configurations.isEmpty()
        ? newest.map(rules::fitted)
        : Optional.of(configurations.getFirst());
  }
}
