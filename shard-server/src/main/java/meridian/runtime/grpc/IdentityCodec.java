package meridian.runtime.grpc;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.identity.DiskHistory;
import meridian.identity.Epoch;
import meridian.identity.NodeIdentity;
import meridian.identity.RecoveryProgress;
import meridian.identity.Roster;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.wire.BadMessage;
import meridian.wire.ModelCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// Encodes and decodes the identities, epochs and disk histories in a [PeerFrame].
final class IdentityCodec {
  private IdentityCodec() {}

  static void identity(WireWriter out, NodeIdentity identity) {
    out.fixed(1, identity.disk());
    out.fixed(2, identity.vote());
    out.flag(3, identity.isConfirmed());
    out.fixed(4, identity.roster().cluster());
    identity.roster().disks().entrySet().forEach(disk -> out.message(5, disk, IdentityCodec::disk));
    epoch(out, 6, identity.epoch());
  }

  static NodeIdentity identity(WireReader in) throws BadMessage {
    long disk = in.fixed(1);
    long vote = in.fixed(2);
    boolean isConfirmed = in.flag(3);
    long cluster = in.fixed(4);
    SortedMap<NodeId, Roster.Disk> disks = new TreeMap<>();
    in.list(5, IdentityCodec::disk).forEach(entry -> disks.put(entry.getKey(), entry.getValue()));
    return new NodeIdentity(disk, vote, isConfirmed, new Roster(cluster, disks), epoch(in, 6));
  }

  private static void disk(WireWriter out, Map.Entry<NodeId, Roster.Disk> entry) {
    ModelCodec.node(out, 1, entry.getKey());
    out.number(2, entry.getValue().generation());
    out.flag(3, entry.getValue().isConfirmed());
    out.fixed(4, entry.getValue().id());
  }

  private static Map.Entry<NodeId, Roster.Disk> disk(WireReader in) throws BadMessage {
    NodeId server = ModelCodec.node(in, 1);
    if (!server.isServer()) {
      throw new BadMessage("a roster names " + server + ", which is not a server");
    }
    return Map.entry(server, new Roster.Disk(in.smallNatural(2), in.flag(3), in.fixed(4)));
  }

  static void epoch(WireWriter out, int field, Epoch epoch) {
    if (!epoch.isFirst()) {
      out.message(
          field,
          epoch,
          (body, _) -> {
            body.list(1, epoch.ancestors(), (ancestor, digest) -> ancestor.fixed(1, digest));
            ModelCodec.nodes(body, 2, epoch.survivors());
            body.number(3, epoch.directorySize());
          });
    }
  }

  static Epoch epoch(WireReader in, int field) throws BadMessage {
    return in.optional(
            field,
            body ->
                new Epoch(
                    body.list(1, ancestor -> ancestor.fixed(1)),
                    ModelCodec.nodes(body, 2),
                    body.smallNatural(3)))
        .filter(epoch -> !epoch.isFirst())
        .orElse(Epoch.FIRST);
  }

  static void addresses(WireWriter out, int field, SortedMap<NodeId, String> addresses) {
    addresses.forEach(
        (server, address) ->
            out.message(
                field,
                address,
                (body, _) -> {
                  ModelCodec.node(body, 1, server);
                  body.text(2, address);
                }));
  }

  static SortedMap<NodeId, String> addresses(WireReader in, int field) throws BadMessage {
    SortedMap<NodeId, String> addresses = new TreeMap<>();
    try {
      in.list(field, body -> Map.entry(ModelCodec.node(body, 1), body.text(2)))
          .forEach(
              entry -> addresses.put(entry.getKey(), HostPort.parse(entry.getValue()).toString()));
    } catch (IllegalArgumentException malformed) {
      throw new BadMessage("a greeting has an invalid address: " + malformed.getMessage());
    }
    return addresses;
  }

  static void recovery(WireWriter out, RecoveryProgress progress) {
    out.number(1, progress.openEpochs());
    out.flag(2, progress.isSuspended());
  }

  static RecoveryProgress recovery(WireReader in) throws BadMessage {
    return new RecoveryProgress(in.smallNatural(1), in.flag(2));
  }

  static void history(WireWriter out, DiskHistory history) {
    out.fixed(1, history.run());
    out.list(2, history.marks(), IdentityCodec::mark);
    history
        .others()
        .forEach(
            (disk, mark) ->
                out.message(
                    3,
                    mark,
                    (body, _) -> {
                      body.fixed(1, disk);
                      body.message(2, mark, IdentityCodec::mark);
                    }));
  }

  static DiskHistory history(WireReader in) throws BadMessage {
    long run = in.fixed(1);
    List<DiskHistory.Mark> marks = in.list(2, IdentityCodec::mark);
    SortedMap<Long, DiskHistory.Mark> others = new TreeMap<>();
    in.list(3, body -> Map.entry(body.fixed(1), body.message(2, IdentityCodec::mark)))
        .forEach(entry -> others.put(entry.getKey(), entry.getValue()));
    return new DiskHistory(run, marks, others);
  }

  private static void mark(WireWriter out, DiskHistory.Mark mark) {
    out.fixed(1, mark.run());
    out.number(2, mark.count());
  }

  private static DiskHistory.Mark mark(WireReader in) throws BadMessage {
    return new DiskHistory.Mark(in.fixed(1), in.natural(2));
  }
}
