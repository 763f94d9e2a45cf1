package meridian.federation.validate;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.federation.entry.Request;
import meridian.federation.membership.Committee;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.NodeId;
import meridian.model.Timestamp;

/// Which blocks the members have agreed to delete. A quorum must name the same height, so honest
/// members have checked it, and keep exports (rule T32).
///
/// @param firstHeight the first block that replicas keep
/// @param latest the latest request of each server
public record PruningConsent(long firstHeight, SortedMap<NodeId, Request.Prune> latest) {
  static final PruningConsent NONE = new PruningConsent(1, Collections.emptySortedMap());

  private static final long GAP_MILLIS = 60_000;

  boolean accepts(NodeId server, Request.Prune request) {
    Request.Prune previous = latest.get(server);
    return request.below() > firstHeight
        && (previous == null || request.issued().isAfter(previous.issued()));
  }

  /// Whether a request is recent, and was issued well after the server's previous one. This limits
  /// the requests that no quota limits (rule J11).
  boolean isSpaced(NodeId server, Request.Prune request, Timestamp time) {
    Request.Prune previous = latest.get(server);
    return request.issued().isAfter(time.minusMillis(GAP_MILLIS))
        && (previous == null || request.issued().isAfter(previous.issued().plusMillis(GAP_MILLIS)));
  }

  PruningConsent with(NodeId server, Request.Prune request, Committee committee) {
    var next = new PruningConsent(firstHeight, new TreeMap<>(latest));
    next.latest.put(server, request);
    return next.supporters(request.below(), committee).size() >= committee.quorum()
        ? new PruningConsent(request.below(), next.latest)
        : next;
  }

  /// Returns the current replicas whose latest request names this height.
  public List<NodeId> supporters(long below, Committee committee) {
    return latest.entrySet().stream()
        .filter(one -> one.getValue().below() == below)
        .map(Map.Entry::getKey)
        .filter(committee::contains)
        .toList();
  }

  static PruningConsent read(Decoder in) {
    var consent = new PruningConsent(in.u63(), new TreeMap<>());
    for (int left = in.i32(); left > 0; left--) {
      consent.latest.put(new NodeId(in.u63()), new Request.Prune(in.timestamp(), in.u63()));
    }
    return consent;
  }

  void write(Encoder out) {
    out.i64(firstHeight).i32(latest.size());
    latest.forEach(
        (server, request) ->
            out.i64(server.number()).timestamp(request.issued()).i64(request.below()));
  }
}
