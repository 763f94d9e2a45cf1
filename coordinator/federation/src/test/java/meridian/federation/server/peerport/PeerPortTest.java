package meridian.federation.server.peerport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Server;
import meridian.federation.node.EnvelopeCodec;
import meridian.federation.node.LinkRouter;
import meridian.federation.server.MemberFiles;
import meridian.ledger.format.Ed25519Signer;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.FreePorts;
import meridian.net.HostPort;
import meridian.node.ClockStamp;
import meridian.node.Envelope;
import meridian.runtime.Cluster;
import meridian.runtime.Meters;
import meridian.runtime.PeerStatus;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.tls.Certificates;
import meridian.tls.Pem;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class PeerPortTest {
  private static final RegionId REGION = new RegionId("local");
  private static final NodeId LISTENER = new NodeId(1);
  private static final NodeId CALLER = new NodeId(2);

  private final Vertx vertx = NodeServer.vertx(1);
  private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
  @TempDir private Path folder;
  private HostPort address = new HostPort("127.0.0.1", 0);

  @AfterEach
  void stop() {
    vertx.close().await();
  }

  private static Signer signer(long number) {
    return new Ed25519Signer(new Hash(0, 0, 0, number).bytes());
  }

  private MemberFiles files(long member) {
    return new MemberFiles(folder.resolve("org" + member), "test", "org" + member);
  }

  private Optional<Certificates> certify(int member, NodeId server) throws IOException {
    files(member).certify(new Cluster.Member(server, REGION, address.host(), 1));
    return Optional.of(
        Certificates.open(TlsFiles.parse(files(member).serverTls(server).toString(), folder)));
  }

  /// Every peer has the listener's address, so that nothing else is dialled.
  private Peer peer(int number, boolean hasTls) {
    return new Peer(
        new NodeId(number),
        REGION,
        address,
        signer(number).publicKey(),
        hasTls ? Pem.certificates(files(number).authorityFile()) : List.of());
  }

  private PeerPort start(PeerAuthenticator own, int port, List<Peer> peers) {
    var started =
        new PeerPort(
            vertx,
            own,
            REGION,
            new Wan(),
            new Meters(),
            (from, body) -> received.add(from + ":" + body.length));
    onLoop().compose(_ -> started.start(new HostPort(address.host(), port), peers)).await();
    return started;
  }

  private Future<Void> onLoop() {
    return ((ContextInternal) vertx.getOrCreateContext()).succeededFuture();
  }

  private PeerPort listen(Optional<Certificates> tls) throws IOException {
    address = new HostPort(address.host(), FreePorts.takeOne());
    return start(
        new PeerAuthenticator(Hash.ZERO, LISTENER, signer(1), tls, Optional.empty()),
        address.port(),
        List.of(peer(2, tls.isPresent()), peer(3, tls.isPresent())));
  }

  private PeerPort call(Hash federation, Signer key, Optional<Certificates> tls) {
    return start(
        new PeerAuthenticator(federation, CALLER, key, tls, Optional.empty()),
        0,
        List.of(peer(1, tls.isPresent())));
  }

  private static void await(PeerPort port, Predicate<PeerStatus> condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!condition.test(port.status().getFirst())) {
      assertTrue(System.nanoTime() < deadline, () -> port.status().toString());
      LockSupport.parkNanos(1_000_000);
    }
  }

  @Test
  void aServerNeedsItsOwnOrganizationsAuthorityAndItsKey() throws Exception {
    var genuine = certify(2, CALLER);
    var ofAnotherMember = certify(3, CALLER);
    PeerPort listener = listen(certify(1, LISTENER));
    await(
        call(Hash.ZERO, signer(2), ofAnotherMember),
        status -> status.trouble().contains("authority of its organization"));
    await(
        call(Hash.ZERO, signer(3), genuine), status -> status.trouble().contains("lacks the key"));
    await(
        call(Hash.of(), signer(2), genuine),
        status -> status.trouble().contains("different cluster files"));
    PeerPort caller = call(Hash.ZERO, signer(2), genuine);
    await(caller, PeerStatus::connected);

    var rekeyed =
        new Peer(CALLER, REGION, address, signer(9).publicKey(), peer(2, true).authorities());
    onLoop().onSuccess(_ -> listener.setPeers(List.of(rekeyed)));
    await(caller, status -> status.trouble().contains("lacks the key"));
    connectBesideTooManyHandshakes(genuine);
  }

  @Test
  void aPeerIsFoundAtAnotherAddress() throws Exception {
    listen(Optional.empty());
    int formerPort =
        vertx
            .createNetServer()
            .connectHandler(socket -> socket.close())
            .listen(0, address.host())
            .await()
            .actualPort();
    var key = signer(1).publicKey();
    PeerPort caller =
        start(
            new PeerAuthenticator(Hash.ZERO, CALLER, signer(2), Optional.empty(), Optional.empty()),
            0,
            List.of(
                new Peer(
                    LISTENER, REGION, new HostPort(address.host(), formerPort), key, List.of())));
    var moved = new Server(LISTENER, key, REGION.name(), address.host(), 0, address.port());
    onLoop().onSuccess(_ -> caller.setOtherAddresses(List.of(moved)));
    await(caller, PeerStatus::connected);
  }

  @Test
  void aChallengeNamesTheListenersRules() throws Exception {
    listen(Optional.empty());
    PeerPort caller = call(Hash.ZERO, signer(2), Optional.empty());
    await(caller, PeerStatus::connected);
    assertEquals(Configuration.RULES_LATEST, caller.rules().get(LISTENER));
    assertEquals(Configuration.RULES_FIRST, Challenge.rulesIn(new byte[32]));
  }

  @Test
  void aFailedCheckDoesNotCallACertificateExpired() throws Exception {
    var own =
        new PeerAuthenticator(
            Hash.ZERO, LISTENER, signer(1), certify(1, LISTENER), Optional.empty());
    var closed =
        (NetSocket)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {NetSocket.class},
                (_, _, _) -> {
                  throw new IllegalStateException();
                });
    assertEquals(
        Optional.of("the certificate of n2 could not be checked: IllegalStateException"),
        own.refusal(peer(2, false), closed));
  }

  @Test
  void aLookupGetsOneReplyAndNeedsOnlyTheRequestersKey() throws Exception {
    var tls = certify(2, CALLER);
    certify(3, new NodeId(3));
    PeerPort listener = listen(certify(1, LISTENER));
    var outdated =
        new Peer(LISTENER, REGION, address, signer(9).publicKey(), peer(1, true).authorities());
    PeerPort retired = call(Hash.ZERO, signer(8), tls);
    PeerPort caller = call(Hash.ZERO, signer(2), tls);
    BlockingQueue<Envelope> replies = new LinkedBlockingQueue<>();

    onLoop()
        .onSuccess(
            _ -> retired.lookUp(List.of(outdated), new Envelope(new byte[1], false), replies::add));
    await(retired, status -> status.trouble().contains("lacks the key"));
    onLoop()
        .onSuccess(
            _ -> caller.lookUp(List.of(outdated), new Envelope(new byte[2], false), replies::add));
    assertEquals("n2:2", received.poll(30, TimeUnit.SECONDS));

    byte[] offer = Arrays.copyOf(new byte[] {9, 1}, Configuration.BYTES_MAX);
    assertTrue(EnvelopeCodec.isOffer(offer));
    for (byte[] body : List.of(new byte[3], offer, offer)) {
      onLoop().onSuccess(_ -> listener.send(CALLER, ClockStamp.NONE, new Envelope(body, false)));
    }
    await(caller, _ -> !replies.isEmpty());
    assertEquals(
        List.of(offer.length), replies.stream().map(reply -> reply.body().length).toList());
    assertEquals(List.of(), List.copyOf(received));
  }

  private void connectBesideTooManyHandshakes(Optional<Certificates> genuine) throws IOException {
    List<Socket> silent = new ArrayList<>();
    try {
      while (silent.size() <= InboundConnections.HANDSHAKES_MAX) {
        silent.add(new Socket(address.host(), address.port()));
      }
      silent.getFirst().setSoTimeout(5_000); // before the timeout for a handshake
      silent.getFirst().getInputStream().readAllBytes();
      await(call(Hash.ZERO, signer(9), genuine), PeerStatus::connected);
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }

  @Test
  void smallEnvelopesOvertakeAStalledLargeOneWhoseCopiesAreDropped() throws Exception {
    listen(Optional.empty());
    var proxy = new StallingProxy(vertx, address);
    address = proxy.address();
    PeerPort caller = call(Hash.ZERO, signer(2), Optional.empty());
    await(caller, PeerStatus::connected);
    assertEquals(1, proxy.connections());
    proxy.stallFirst();

    String large = "n2:" + LinkRouter.LARGE_BYTES;
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    do {
      assertTrue(System.nanoTime() < deadline, "no small envelope arrives");
      send(caller, LinkRouter.LARGE_BYTES, 1);
      LockSupport.parkNanos(50_000_000);
    } while (received.isEmpty());
    assertEquals(Set.of("n2:1"), Set.copyOf(received));

    // The last of these takes the main connection, after all copies that were queued.
    send(caller, LinkRouter.LARGE_BYTES, LinkRouter.LARGE_BYTES + 1);
    proxy.resumeFirst();
    await(caller, _ -> received.contains("n2:" + (LinkRouter.LARGE_BYTES + 1)));
    assertEquals(1, Collections.frequency(received, large));

    // Once it is acknowledged, a copy is sent again.
    await(
        caller,
        _ -> {
          send(caller, LinkRouter.LARGE_BYTES);
          return Collections.frequency(received, large) > 1;
        });
  }

  private void send(PeerPort from, int... sizes) {
    onLoop()
        .map(
            _ -> {
              IntStream.of(sizes)
                  .forEach(
                      size ->
                          from.send(
                              LISTENER, ClockStamp.NONE, new Envelope(new byte[size], false)));
              from.flush();
              return from;
            })
        .await();
  }

  @Test
  void envelopesArriveInOrderAndNoiseOnlyClosesItsConnection() throws Exception {
    listen(Optional.empty());
    PeerPort caller = call(Hash.ZERO, signer(2), Optional.empty());
    await(caller, PeerStatus::connected);
    var random = new SplittableRandom(1);
    for (int kind = 0; kind < 8; kind++) {
      for (int length : List.of(-1, 0, 7, 104, 1 << 20)) {
        byte[] noise = new byte[length > 0 && length < 1_000 ? length : 0];
        random.nextBytes(noise);
        try (var socket = new Socket(address.host(), address.port())) {
          socket.setSoTimeout(9_000); // before the timeout for silence
          socket.getOutputStream().write(new Encoder().u8(kind).i32(length).raw(noise).toBytes());
          socket.getInputStream().readAllBytes();
        }
      }
    }
    int[] sizes = IntStream.rangeClosed(1, 1_000).map(i -> i == 500 ? 3 << 20 : i).toArray();
    send(caller, sizes);
    for (int size : sizes) {
      assertEquals("n2:" + size, received.poll(30, TimeUnit.SECONDS));
    }
  }
}
