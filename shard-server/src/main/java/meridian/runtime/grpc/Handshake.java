package meridian.runtime.grpc;

import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.LongPredicate;
import meridian.identity.Greeting;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.runtime.NodeAdmission;
import meridian.runtime.NodeCertificateBinding;
import meridian.runtime.PeerRefusal;
import meridian.tls.Certificates;

/// Builds the first frame of a stream between nodes, and runs the checks that precede the
/// gatekeeper's: certificate, protocol and cluster file.
///
/// @param us the template of this node's hello; its greeting, proof and callee are set per stream
record Handshake(
    PeerFrame.Hello us, Optional<Certificates> certificates, NodeCertificateBinding claims) {
  /// Describes a peer with a different cluster file. Release 0.5.0 matches this text.
  static final String OTHER_FILE = "were started with different cluster files";

  /// The reason for ending a stream that has reached the right process, but the wrong node in it.
  /// Release 0.5.0 matches this text.
  static final PeerRefusal OTHER_NODE =
      new PeerRefusal(PeerRefusal.Reason.OTHER_NODE, "another node of its server has answered");

  /// Refuses a process whose node number is already connected. Release 0.5.0 matches this text.
  static PeerRefusal runningTwice(NodeId node) {
    return new PeerRefusal(
        PeerRefusal.Reason.RUNNING_TWICE,
        node + " is running twice: stop the process that was started last");
  }

  /// Builds this node's hello for a stream, with the proof that it owns its certificate.
  ///
  /// @param callee the server that is dialled, or `NodeId.NONE` in an answer
  PeerFrame.Hello hello(Greeting greeting, NodeId callee) {
    String proof =
        certificates
            .flatMap(ours -> ours.current().own())
            .map(own -> claims.proof(own.chain().getFirst()))
            .orElse("");
    return new PeerFrame.Hello(
        us.protocol(),
        us.node(),
        us.cluster(),
        us.region(),
        greeting,
        proof,
        us.life(),
        callee,
        us.siblingOf());
  }

  /// Returns why a peer's hello is refused, or empty if it is accepted.
  ///
  /// @param shown the peer's TLS certificate
  Optional<PeerRefusal> complaintAbout(PeerFrame.Hello them, Optional<X509Certificate> shown) {
    NodeId server = claims.serverOf(them.node());
    return complaintAboutCertificate(
            named -> named == server.number() || claims.mayInheritCertificate(server),
            them.region(),
            shown)
        .map(what -> PeerRefusal.other(refusal(them.node().toString(), what)))
        .or(() -> complaintAbout(them))
        .or(
            () ->
                shown
                    .flatMap(its -> claims.complaint(them.node(), them.region(), its, them.proof()))
                    .map(what -> PeerRefusal.other(refusal(them.node().toString(), what))));
  }

  /// Whether a probe or its answer comes from a node with this cluster file. Its number is not
  /// checked, because the two sides of a split brain give the same numbers to different servers.
  boolean acceptsProbe(PeerFrame.Hello them, Optional<X509Certificate> shown) {
    return them.protocol() == us.protocol()
        && them.cluster() == us.cluster()
        && complaintAboutCertificate(_ -> true, them.region(), shown).isEmpty();
  }

  /// Returns why the certificate of a joining server is refused, or empty if it is accepted.
  ///
  /// @param number the requested node number, or `NodeId.NONE`
  Optional<String> complaintAboutJoining(
      NodeId number, NodeAdmission.Request wanted, Optional<X509Certificate> shown) {
    return complaintAboutCertificate(
            named ->
                named == number.number()
                    || wanted
                        .replaces()
                        .equals(new NodeAdmission.Replaces.Server(new NodeId(named)))
                    || claims.replaces(wanted, new NodeId(named)),
            wanted.region(),
            shown)
        .map(what -> refusal(number.isServer() ? number.toString() : "the new server", what));
  }

  private static String refusal(String node, String what) {
    return "%s is rejected: its certificate %s".formatted(node, what);
  }

  private Optional<String> complaintAboutCertificate(
      LongPredicate mayName, RegionId region, Optional<X509Certificate> shown) {
    return certificates.flatMap(
        ours -> ours.membership().complaintAboutNode(shown.orElseThrow(), region.name(), mayName));
  }

  private Optional<PeerRefusal> complaintAbout(PeerFrame.Hello them) {
    if (them.protocol() != us.protocol()) {
      return Optional.of(
          PeerRefusal.other(
              "%s speaks version %d of the protocol and %s version %d: run the same release on both"
                  .formatted(us.node(), us.protocol(), them.node(), them.protocol())));
    } else if (them.cluster() != us.cluster()) {
      return Optional.of(
          new PeerRefusal(
              PeerRefusal.Reason.OTHER_CLUSTER_FILE,
              "%s and %s %s (%016x and %016x): give both the same"
                  .formatted(us.node(), them.node(), OTHER_FILE, us.cluster(), them.cluster())));
    } else if (them.node().equals(us.node())) {
      return Optional.of(
          PeerRefusal.other(us.node() + " is already in use: give each node a unique number"));
    } else if (them.node().equals(NodeId.NONE)) {
      return Optional.of(PeerRefusal.other("a node's number must not be 0"));
    }
    return Optional.empty();
  }
}
