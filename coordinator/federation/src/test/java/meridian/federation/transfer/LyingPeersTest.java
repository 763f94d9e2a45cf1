package meridian.federation.transfer;

import static meridian.federation.validate.TestParts.S1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import meridian.federation.entry.Request;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.TestFederation;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.node.Now;
import meridian.storage.StateFlush;
import org.junit.jupiter.api.Test;

/// Tests that a state transfer accepts no forged data (rule D3). Of seven members, 2 and 3 send any
/// mixture of hashes, bodies and refusals.
class LyingPeersTest {
  private static final Configuration FIRST = TestFederation.configuration(7);
  private static final Query QUERY = new Query.ManifestBytes(CheckpointReader.unloggedId(0), 0);
  private static final byte[] GENUINE = Encoder.encode(new StatePiece().add(new byte[1])::write);
  private static final List<byte[]> BODIES =
      List.of(GENUINE, Encoder.encode(new StatePiece()::write), new byte[] {-1});

  private record HonestPeers(TransferMemoryBudget receivedPieces, Map<NodeId, PieceReply> replies)
      implements StateTransfer.Environment {
    @Override
    public void ask(NodeId peer, Query query, boolean wantsBody) {
      if (peer.number() > 3) {
        replies.put(peer, reply(GENUINE, GENUINE, wantsBody));
      }
    }

    @Override
    public void submit(Committee committee, Request request) {}

    @Override
    public void flush(StateFlush flush) {}
  }

  @Test
  void liarsNeitherForgeAPieceNorStallIt() {
    for (int seed = 0; seed < 1_000; seed++) {
      StatePiece piece = fetch(new SplittableRandom(seed));
      assertArrayEquals(GENUINE, Encoder.encode(piece::write), "seed " + seed);
    }
  }

  private static StatePiece fetch(SplittableRandom random) {
    var honest = new HonestPeers(new TransferMemoryBudget(), new TreeMap<>());
    var committee = new Committee(TestFederation.domain(FIRST), FIRST, S1);
    var fetcher = new PieceFetcher(committee, new NodeId(1), honest);
    for (long micros = 0; micros < 4_000_000; micros += 10_000) {
      var now = new Now(micros, 0);
      Optional<StatePiece> piece = fetcher.poll(QUERY, now);
      if (piece.isPresent()) {
        return piece.get();
      }
      assertEquals(StateTransfer.Progress.RUNNING, fetcher.progress(now));
      fetcher.receive(new NodeId(random.nextInt(2, 4)), lie(random));
      var peer = new NodeId(random.nextInt(4, 8));
      Optional.ofNullable(honest.replies.remove(peer))
          .ifPresent(reply -> fetcher.receive(peer, reply));
    }
    throw new AssertionError("no piece after 4 s");
  }

  private static PieceReply lie(SplittableRandom random) {
    return random.nextInt(4) == 0
        ? PieceReply.refusal(QUERY)
        : reply(BODIES.get(random.nextInt(3)), BODIES.get(random.nextInt(3)), random.nextBoolean());
  }

  private static PieceReply reply(byte[] named, byte[] body, boolean hasBody) {
    return new PieceReply(
        QUERY, Hash.of(named), hasBody ? Optional.of(Value.wrap(body)) : Optional.empty());
  }
}
