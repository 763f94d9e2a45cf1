package meridian.identity;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import meridian.model.NodeId;
import meridian.storage.Feature;
import meridian.storage.StoreUnusable;

/// What a [Gatekeeper] keeps across restarts: the content of a data directory's `ROSTER` file.
///
/// @param known for each other server, the features that it knew when it was last admitted
/// @param isFenced whether this server has learned that its cluster was recovered without it
/// @param isOldCopy whether a peer has shown it a later state of its data directory
public record GatekeeperState(
    NodeIdentity identity,
    SortedMap<NodeId, SortedSet<String>> known,
    boolean isFenced,
    boolean isOldCopy) {
  private static final String FORMAT = "meridian-roster 1";
  private static final int HEX = 16;

  public GatekeeperState {
    known = Collections.unmodifiableSortedMap(new TreeMap<>(known));
  }

  public GatekeeperState(NodeIdentity identity) {
    this(identity, new TreeMap<>(), false, false);
  }

  /// Returns a server's state at startup.
  ///
  /// @param kept the content of the `ROSTER` file, if it exists
  /// @param noted the features in the `FORMAT` file
  /// @param hasTakenPart whether the stores have a log, or had one that was set aside. No log is
  ///   written before the disk is confirmed, so an unconfirmed disk with a log belongs to a cluster
  ///   without an identity
  /// @param joined the identity in the `JOINED` file, if the server has joined
  /// @param drawn a random non-zero id, used if the disk has none yet
  /// @throws StoreUnusable if `ROSTER` is missing from a directory that needs it
  public static GatekeeperState atStart(
      NodeId self,
      Optional<GatekeeperState> kept,
      Set<Feature> noted,
      boolean hasTakenPart,
      Optional<NodeIdentity> joined,
      long drawn) {
    if (kept.isEmpty() && noted.contains(Feature.IDENTITIES)) {
      throw new StoreUnusable(
          "The file ROSTER is missing from the data directory of %s. Put it back, or replace the server."
              .formatted(self));
    }
    GatekeeperState found =
        kept.orElseGet(() -> new GatekeeperState(joined.orElse(NodeIdentity.blank(drawn))));
    NodeIdentity identity = found.identity();
    if (identity.isBlank() && hasTakenPart) {
      return new GatekeeperState(NodeIdentity.member(self, identity.disk(), 0));
    }
    // Drop this disk's unconfirmed claim to the server's number: the claim relied on greetings from
    // before the restart, and the old disk may have returned since.
    return identity.isConfirmed()
        ? found
        : found.with(identity.with(identity.roster().without(self)));
  }

  GatekeeperState with(NodeIdentity other) {
    return new GatekeeperState(other, known, isFenced, isOldCopy);
  }

  public GatekeeperState fenced(boolean fenced) {
    return new GatekeeperState(identity, known, fenced, isOldCopy);
  }

  public GatekeeperState oldCopy(boolean oldCopy) {
    return new GatekeeperState(identity, known, isFenced, oldCopy);
  }

  GatekeeperState knowing(NodeId server, SortedSet<String> features) {
    SortedMap<NodeId, SortedSet<String>> more = new TreeMap<>(known);
    more.put(server, features);
    return new GatekeeperState(identity, more, isFenced, isOldCopy);
  }

  public String encode() {
    StringBuilder text = new StringBuilder(FORMAT + "\n");
    text.append(
        "cluster %016x\ndisk %016x %s\nvote %016x\n"
            .formatted(
                identity.roster().cluster(),
                identity.disk(),
                word(identity.isConfirmed()),
                identity.vote()));
    identity
        .roster()
        .disks()
        .forEach(
            (server, disk) ->
                text.append("server " + server.number() + " " + disk.generation())
                    .append(" %016x %s\n".formatted(disk.id(), word(disk.isConfirmed()))));
    known.forEach(
        (server, labels) ->
            text.append("knows " + server.number() + " " + Greeting.join(labels) + "\n"));
    if (!identity.epoch().isFirst()) {
      text.append("epoch " + identity.epoch().encode() + "\n");
    }
    if (isOldCopy) {
      text.append("old-copy\n");
    }
    if (isFenced) {
      text.append("fenced\n");
    }
    return text.append("end\n").toString();
  }

  private static String word(boolean isConfirmed) {
    return isConfirmed ? "confirmed" : "unconfirmed";
  }

  /// Parses the content of a `ROSTER` file.
  ///
  /// @throws StoreUnusable unless `encode` has written exactly this text
  public static GatekeeperState decode(String text) {
    try {
      GatekeeperState memory = parse(text.lines().map(line -> line.split(" ", -1)).toList());
      if (memory.encode().equals(text) && !memory.identity().isAbsent()) {
        return memory;
      }
    } catch (IllegalArgumentException | IndexOutOfBoundsException unreadable) {
      // Reported below.
    }
    throw new StoreUnusable(
        "The file ROSTER in the data directory is damaged, or not in the format '%s'. Start the release that wrote it, or replace the server."
            .formatted(FORMAT));
  }

  private static GatekeeperState parse(List<String[]> lines) {
    SortedMap<NodeId, Roster.Disk> disks = new TreeMap<>();
    SortedMap<NodeId, SortedSet<String>> known = new TreeMap<>();
    Epoch epoch = Epoch.FIRST;
    for (String[] words : lines) {
      if (words[0].equals("server")) {
        disks.put(
            new NodeId(Long.parseLong(words[1])),
            new Roster.Disk(
                Integer.parseInt(words[2]), words[4].equals(word(true)), hex(words[3])));
      } else if (words[0].equals("knows")) {
        known.put(new NodeId(Long.parseLong(words[1])), Greeting.split(words[2]));
      } else if (words[0].equals("epoch")) {
        epoch = Epoch.decode(words[1]);
      }
    }
    return new GatekeeperState(
        new NodeIdentity(
            hex(lines.get(2)[1]),
            hex(lines.get(3)[1]),
            lines.get(2)[2].equals(word(true)),
            new Roster(hex(lines.get(1)[1]), disks),
            epoch),
        known,
        lines.stream().anyMatch(words -> words[0].equals("fenced")),
        lines.stream().anyMatch(words -> words[0].equals("old-copy")));
  }

  private static long hex(String digits) {
    return Long.parseUnsignedLong(digits, HEX);
  }
}
