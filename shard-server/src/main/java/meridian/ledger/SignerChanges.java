package meridian.ledger;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import meridian.entry.Configuration;
import meridian.ledger.format.Signature;
import meridian.ledger.format.SignerHandover;
import meridian.ledger.format.SignerSet;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;

/// Proposes changes of a ledger chain's signers at the leader, so that they match the shard's
/// members. The current signers must endorse each change, so that one server cannot appoint signers
/// (rule T8). If their quorum is lost, the change proceeds unendorsed, or the chain would never be
/// certified again (rule T9).
final class SignerChanges {
  /// How long to wait for the remaining members' public keys, to avoid changing the signers twice.
  private static final long KEYS_MICROS = 2_000_000;

  /// How long to wait for endorsements from former members; after a rebuild, `REBUILT_MICROS`
  /// applies.
  private static final long LOST_MICROS = 60_000_000;

  private static final long REBUILT_MICROS = 3_000_000;

  /// How long a server has asked for endorsements of a signer set, over all its terms. Leaders that
  /// follow their load can change more often than once a minute, and would never end the wait.
  record Waited(SignerSet next, long micros) {}

  private final ShardId shard;
  private final ServerKeys keys;
  private Optional<SignatureRound<SignerSet>> round = Optional.empty();
  private int loggedEpoch;
  private final Optional<Waited> inEarlierTerms;
  private Optional<Waited> waited;

  SignerChanges(ShardId shard, ServerKeys keys, Optional<Waited> inEarlierTerms) {
    this.inEarlierTerms = inEarlierTerms;
    this.waited = inEarlierTerms;
    this.shard = shard;
    this.keys = keys;
  }

  /// Advances a change of signers if one is needed. Returns the handover once it is ready, and the
  /// caller must then log it.
  Optional<SignerHandover> tick(
      SignerSet current, Configuration configuration, Now now, Effects out) {
    keys.refresh(configuration.members(), now, out);
    List<SignerSet.Member> members = membersWithKeys(current, configuration);
    int quorum = configuration.majority();
    boolean isUnchanged = members.equals(current.members()) && quorum == current.quorum();
    if (isUnchanged || members.size() < quorum || loggedEpoch > current.epoch()) {
      round = Optional.empty();
      waited = waited.filter(earlier -> earlier.next().epoch() > current.epoch());
      return Optional.empty();
    }
    var next = new SignerSet(current.epoch() + 1, quorum, members);
    SignatureRound<SignerSet> open =
        round
            .filter(running -> running.subject().equals(next))
            .orElseGet(
                () ->
                    new SignatureRound<>(
                        next, SignerHandover.message(shard, current.hash(), next), current, now));
    round = Optional.of(open);
    open.ask(new LedgerMessage.EndorseRequest(shard, current, next), now, out);
    long ageMicros = open.ageMicros(now);
    long waitedMicros =
        ageMicros
            + inEarlierTerms
                .filter(earlier -> earlier.next().equals(next))
                .map(Waited::micros)
                .orElse(0L);
    waited = Optional.of(new Waited(next, waitedMicros));
    boolean awaitsKeys = members.size() < configuration.members().size() && ageMicros < KEYS_MICROS;
    boolean awaitsQuorum =
        !open.isComplete() && waitedMicros < endorsementTimeoutMicros(current, next, configuration);
    if (awaitsKeys || awaitsQuorum) {
      return Optional.empty();
    }
    loggedEpoch = next.epoch();
    return Optional.of(new SignerHandover(next, open.isComplete() ? open.signatures() : List.of()));
  }

  Optional<Waited> waited() {
    return waited;
  }

  void endorsed(Signature signature) {
    round.ifPresent(open -> open.add(signature));
  }

  /// Returns the members whose public keys are known. If two servers have the same key, because its
  /// file was copied, only the first is included.
  private List<SignerSet.Member> membersWithKeys(SignerSet current, Configuration configuration) {
    List<SignerSet.Member> members = new ArrayList<>();
    for (NodeId server : new TreeSet<>(configuration.members())) {
      keys.of(server)
          .or(() -> current.key(server))
          .filter(key -> members.stream().noneMatch(other -> other.key().equals(key)))
          .ifPresent(key -> members.add(new SignerSet.Member(server, key)));
    }
    return members;
  }

  private static long endorsementTimeoutMicros(
      SignerSet current, SignerSet next, Configuration configuration) {
    if (current.equals(SignerSet.NONE)) {
      return 0;
    }
    long remaining = current.members().stream().filter(next.members()::contains).count();
    if (remaining >= current.quorum()) {
      return Long.MAX_VALUE;
    }
    return configuration.isRebuilt() ? REBUILT_MICROS : LOST_MICROS;
  }
}
