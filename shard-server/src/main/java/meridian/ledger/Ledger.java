package meridian.ledger;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.ledger.format.Certificate;
import meridian.ledger.format.Head;
import meridian.ledger.format.Header;
import meridian.ledger.format.Signature;
import meridian.ledger.format.Signer;
import meridian.ledger.format.SignerHandover;
import meridian.ledger.format.SignerSet;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.DiskSpaceLevel;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.ChainRecorder;

/// Runs the ledger protocol on one server. Commits never wait for it.
public final class Ledger {
  private static final long TICK_MICROS = 50_000;
  private static final long KEEP_MICROS = 10_000_000;

  private static final Comparator<Head> AGE =
      Comparator.<Head>comparingInt(head -> head.signers().epoch())
          .thenComparingLong(head -> head.header().height());

  private record Leading(Ballot ballot, Certifier certifier, SignerChanges changes) {}

  private final NodeId self;
  private final Signer signer;
  private final LedgerHost host;
  private final ChainArchives archives;
  private final ServerKeys keys = new ServerKeys();
  private final SortedMap<ShardId, Leading> led = new TreeMap<>();
  private final SortedMap<ShardId, SignerChanges.Waited> endorsementWaits = new TreeMap<>();
  private final SortedMap<ShardId, Backfill> backfills = new TreeMap<>();
  private final IntervalTimer ticks = new IntervalTimer(TICK_MICROS);
  private final IntervalTimer keepRequests = new IntervalTimer(KEEP_MICROS);
  private boolean hasDiskSpace = true;

  public Ledger(NodeId self, Signer signer, LedgerHost host, ChainArchives archives) {
    this.self = self;
    this.signer = signer;
    this.host = host;
    this.archives = archives;
  }

  public void onDiskSpace(DiskSpaceLevel room) {
    hasDiskSpace = room == DiskSpaceLevel.ENOUGH;
  }

  public void tick(Now now, Effects out) {
    if (!ticks.take(now)) {
      return;
    }
    led.entrySet()
        .removeIf(one -> !host.leading(one.getKey()).equals(Optional.of(one.getValue().ballot())));
    for (ShardId shard : archives.shards()) {
      ChainArchive archive = archives.open(shard);
      host.recorder(shard).ifPresent(recorder -> leadIfElected(shard, recorder, now, out));
      if (hasDiskSpace && (host.recorder(shard).isPresent() || isKeeperOf(shard))) {
        backfills
            .computeIfAbsent(shard, _ -> new Backfill(archive))
            .tick(() -> sources(shard), now, out);
      } else {
        backfills.remove(shard);
      }
      if (archive.hasChanges()) {
        host.flushIfUnheld(shard, out);
      }
    }
    if (keepRequests.take(now)) {
      offerDissolvedChains(out);
    }
  }

  public void on(LedgerMessage message, NodeId from, Now now, Effects out) {
    if (!from.isServer()) {
      return;
    }
    switch (message) {
      case LedgerMessage.KeyRequest _ ->
          out.send(from, new LedgerMessage.KeyReply(signer.publicKey()));
      case LedgerMessage.KeyReply m -> keys.reported(from, m.key());
      case LedgerMessage.SignRequest m ->
          ownHeader(m.shard(), m.height())
              .ifPresent(
                  header ->
                      out.send(
                          from,
                          new LedgerMessage.Signed(m.shard(), m.height(), sign(header.message()))));
      case LedgerMessage.Signed m ->
          leading(m.shard()).ifPresent(leading -> leading.certifier().on(m, out));
      case LedgerMessage.Certified m ->
          host.recorder(m.certificate().header().shard())
              .ifPresent(recorder -> adopt(m.certificate(), recorder));
      case LedgerMessage.EndorseRequest m -> endorse(m, from, now, out);
      case LedgerMessage.Endorsed m ->
          leading(m.shard()).ifPresent(leading -> leading.changes().endorsed(m.signature()));
      case LedgerMessage.BlocksRequest m ->
          archives
              .find(m.shard())
              .map(archive -> archive.ancestors(m))
              .filter(blocks -> !blocks.isEmpty())
              .ifPresent(
                  blocks -> out.send(from, new LedgerMessage.BlocksReply(m.shard(), blocks)));
      case LedgerMessage.BlocksReply m ->
          Optional.ofNullable(backfills.get(m.shard()))
              .ifPresent(backfill -> backfill.on(m, from, now, out));
      case LedgerMessage.KeepChain m -> keep(m.head());
    }
  }

  private Optional<Leading> leading(ShardId shard) {
    return Optional.ofNullable(led.get(shard))
        .filter(leading -> host.leading(shard).equals(Optional.of(leading.ballot())));
  }

  private void leadIfElected(ShardId shard, ChainRecorder recorder, Now now, Effects out) {
    Optional<Ballot> ballot = host.leading(shard);
    if (ballot.isEmpty()) {
      return;
    }
    Leading leading =
        led.computeIfAbsent(
            shard,
            _ ->
                new Leading(
                    ballot.get(),
                    new Certifier(recorder, archives.open(shard)),
                    new SignerChanges(
                        shard, keys, Optional.ofNullable(endorsementWaits.get(shard)))));
    leading.certifier().tick(now, out);
    leading
        .changes()
        .tick(recorder.signers(), host.configuration(shard).orElseThrow(), now, out)
        .ifPresent(handover -> host.changeSigners(shard, handover, out));
    leading
        .changes()
        .waited()
        .ifPresentOrElse(
            wait -> endorsementWaits.put(shard, wait), () -> endorsementWaits.remove(shard));
  }

  /// Returns the header at a height in the local replica's chain. A server signs only such headers,
  /// so that a leader cannot certify a fork (rule T7).
  private Optional<Header> ownHeader(ShardId shard, long height) {
    return host.recorder(shard).flatMap(_ -> archives.open(shard).header(height));
  }

  private Signature sign(byte[] message) {
    return new Signature(self, signer.sign(message));
  }

  private void adopt(Certificate certificate, ChainRecorder recorder) {
    Header header = certificate.header();
    ChainArchive archive = archives.open(header.shard());
    if (!archive.isCertified(header.height())
        && archive.has(header)
        && certificate.problemUnder(recorder.signers()).isEmpty()) {
      archive.certify(new Head(recorder.handovers(), certificate));
    }
  }

  /// Endorses a proposed signer set after checking its members and keys locally, so that the leader
  /// alone cannot appoint signers (rule T8).
  private void endorse(LedgerMessage.EndorseRequest m, NodeId from, Now now, Effects out) {
    if (!matchesMembers(m.shard(), m.next())) {
      return;
    }
    keys.refresh(m.next().servers(), now, out);
    if (m.next().members().stream().allMatch(member -> hasKnownKey(member, m.previous()))) {
      out.send(
          from,
          new LedgerMessage.Endorsed(
              m.shard(), sign(SignerHandover.message(m.shard(), m.previous().hash(), m.next()))));
    }
  }

  private boolean hasKnownKey(SignerSet.Member member, SignerSet previous) {
    return previous.members().contains(member)
        || keys.of(member.server()).equals(Optional.of(member.key()));
  }

  /// Returns whether the proposed signers are members of the shard, with a majority as their
  /// quorum. A member checks its own configuration, since the shard map may be older. A former
  /// member also checks the map, its only source of later changes.
  private boolean matchesMembers(ShardId shard, SignerSet next) {
    Predicate<List<NodeId>> matches =
        members ->
            members.containsAll(next.servers()) && next.quorum() == Configuration.majority(members);
    return host.configuration(shard).map(Configuration::members).filter(matches).isPresent()
        || (host.recorder(shard).isEmpty() && matches.test(host.mappedMembers(shard)));
  }

  /// Returns the servers to fetch blocks from, members first. This server is included last, since
  /// it may store blocks that it has not yet linked to the chain's tip.
  private List<NodeId> sources(ShardId shard) {
    Stream<NodeId> recent =
        host.configuration(shard).stream()
            .flatMap(known -> Stream.concat(known.members().stream(), known.before().stream()));
    Stream<NodeId> others =
        Stream.concat(recent, host.servers().stream())
            .distinct()
            .filter(server -> !server.equals(self));
    return Stream.concat(others, Stream.of(self)).toList();
  }

  /// Returns whether this server must keep the chain of a dissolved shard. Such a shard has no
  /// replicas, so the directory's members keep its chain, which would otherwise disappear as
  /// servers are replaced (rule T12).
  private boolean isKeeperOf(ShardId shard) {
    return host.isDissolved(shard)
        && host.recorder(shard).isEmpty()
        && host.mappedMembers(ShardId.DIRECTORY).contains(self);
  }

  private void offerDissolvedChains(Effects out) {
    archives.shards().stream()
        .filter(host::isDissolved)
        .flatMap(shard -> archives.open(shard).head().stream())
        .map(LedgerMessage.KeepChain::new)
        .forEach(
            offer ->
                host.mappedMembers(ShardId.DIRECTORY).forEach(keeper -> out.send(keeper, offer)));
  }

  private void keep(Head offered) {
    Header header = offered.header();
    Optional<Head> own = archives.find(header.shard()).flatMap(ChainArchive::head);
    if (isKeeperOf(header.shard())
        && own.filter(known -> AGE.compare(known, offered) >= 0).isEmpty()
        && offered.certificate().problemUnder(offered.signers()).isEmpty()) {
      ChainArchive archive = archives.open(header.shard());
      if (!archive.has(header)) {
        archive.moveTip(header.height() + 1, header.hash());
      }
      archive.certify(offered);
    }
  }
}
