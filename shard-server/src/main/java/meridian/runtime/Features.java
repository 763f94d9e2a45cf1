package meridian.runtime;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import meridian.model.NodeId;
import meridian.storage.Feature;

/// Which features a node uses, and how the servers of a cluster come to use one.
///
/// Servers greet each other with what they know and what they use. A feature that one uses is used
/// by all who hear of it, and for good; each notes it on its disk first. The first to use one is a
/// server that has heard from all others that they know it: at once where all of them are new, as
/// in a new cluster, and otherwise when the operator has said that the upgrade is finished. Until
/// then old and new servers run side by side, and an old one can take its folder back.
///
/// It belongs to the event loop of its node; whoever else asks what is in use may be told a little
/// late.
public final class Features {
  /// What a node says of itself when it greets another.
  ///
  /// @param known labels of the features that it knows
  /// @param inUse labels of those that it uses
  /// @param isNew whether it has stored nothing before this life
  public record Greeting(SortedSet<String> known, SortedSet<String> inUse, boolean isNew) {
    /// Of a release that knows none.
    public static final Greeting NONE = new Greeting(new TreeSet<>(), new TreeSet<>(), false);

    public Greeting {
      known = Collections.unmodifiableSortedSet(new TreeSet<>(known));
      inUse = Collections.unmodifiableSortedSet(new TreeSet<>(inUse));
    }

    private boolean isReadyFor(Feature feature) {
      return known.contains(feature.label()) && (isNew || inUse.contains(feature.label()));
    }
  }

  private volatile int otherServers;
  private final boolean isNew;
  private final Consumer<Feature> note;
  private final SortedMap<NodeId, Greeting> servers = new TreeMap<>();
  private volatile Set<Feature> inUse;
  private Runnable whenMore = () -> {};
  private Runnable whenOutdated = () -> {};

  /// @param noted what this node has used before
  /// @param isNew whether it has stored nothing before
  /// @param note makes a feature durable, before it is used
  public Features(int otherServers, Set<Feature> noted, boolean isNew, Consumer<Feature> note) {
    this.otherServers = otherServers;
    this.isNew = isNew;
    this.note = note;
    this.inUse = Set.copyOf(noted);
    useWhatNewServersCan();
  }

  /// Of a coordinator without a disk, which uses what servers do.
  public static Features ofCoordinator() {
    return new Features(Integer.MAX_VALUE, Set.of(), false, feature -> {});
  }

  /// Servers have come or gone, so that there are so many beside this one. Any thread.
  public void otherServers(int count) {
    otherServers = count;
  }

  /// Told whenever more is in use.
  public void whenMore(Runnable listener) {
    whenMore = listener;
  }

  /// What a server says that has not joined yet.
  public static Greeting greetingOfNewcomer() {
    return new Greeting(labels(EnumSet.allOf(Feature.class)), new TreeSet<>(), true);
  }

  /// Told if this node has an empty disk, and comes to a cluster whose members have changed: its
  /// number belongs to the disk that is lost (rule N8).
  public void whenOutdated(Runnable listener) {
    whenOutdated = listener;
  }

  public boolean isInUse(Feature feature) {
    return inUse.contains(feature);
  }

  public Greeting greeting() {
    return new Greeting(labels(EnumSet.allOf(Feature.class)), labels(inUse), isNew);
  }

  private static SortedSet<String> labels(Set<Feature> features) {
    return features.stream().map(Feature::label).collect(Collectors.toCollection(TreeSet::new));
  }

  /// Why a server cannot be talked to, if it cannot: one of the two lacks what the other uses.
  public Optional<String> complaintAbout(NodeId node, Greeting theirs) {
    SortedSet<String> lacking = labels(inUse);
    lacking.removeAll(theirs.known());
    // A coordinator that does not know users would let everybody in, one that does not know
    // cessions would not find the keys, and one that does not know clock rules would answer too
    // soon.
    boolean matters =
        node.isServer()
            || lacking.contains(Feature.USERS.label())
            || lacking.contains(Feature.CESSIONS.label())
            || lacking.contains(Feature.CLOCK_RULES.label());
    if (matters && !lacking.isEmpty()) {
      return Optional.of(
          node
              + " runs a release that does not know "
              + lacking
              + ", which this cluster uses:"
              + " upgrade it");
    }
    SortedSet<String> unknown = new TreeSet<>(theirs.inUse());
    unknown.removeAll(labels(EnumSet.allOf(Feature.class)));
    return unknown.isEmpty()
        ? Optional.empty()
        : Optional.of(
            node
                + " uses "
                + unknown
                + ", which this release does not know: run the release that "
                + node
                + " runs");
  }

  /// Another node has greeted.
  public void heard(NodeId node, Greeting theirs) {
    if (node.isServer()) {
      boolean isFirst = servers.isEmpty() && !isInUse(Feature.CONFIGURATIONS);
      if (isNew && isFirst && theirs.inUse().contains(Feature.CONFIGURATIONS.label())) {
        whenOutdated.run();
      }
      servers.put(node, theirs);
      heardInUse(theirs.inUse());
      useWhatNewServersCan();
    }
  }

  /// Another server uses features, and so will this one.
  public void heardInUse(Set<String> labels) {
    use(
        labels.stream()
            .map(Feature::of)
            .flatMap(Optional::stream)
            .collect(Collectors.toCollection(() -> EnumSet.noneOf(Feature.class))));
  }

  private void useWhatNewServersCan() {
    boolean heardAll = servers.size() >= otherServers;
    Set<Feature> ready = EnumSet.noneOf(Feature.class);
    for (Feature feature : Feature.values()) {
      boolean isReady = (isNew && feature.isForAll()) || isInUse(feature);
      if (heardAll && isReady && servers.values().stream().allMatch(s -> s.isReadyFor(feature))) {
        ready.add(feature);
      }
    }
    use(ready);
  }

  /// The operator has upgraded all servers: from now on all that they know is used.
  ///
  /// @return why that cannot be yet, if it cannot
  public Optional<String> finishUpgrade() {
    Set<Feature> forAll = EnumSet.allOf(Feature.class);
    forAll.removeIf(feature -> !feature.isForAll() || feature == Feature.AUTOMATION);
    return begin(forAll);
  }

  /// The operator wants something that is only used when somebody asks for it.
  ///
  /// @return why that cannot be yet, if it cannot
  public Optional<String> begin(Feature feature) {
    return begin(EnumSet.of(feature));
  }

  private Optional<String> begin(Set<Feature> wanted) {
    Optional<String> complaint =
        wanted.stream().map(this::complaintAboutBeginning).flatMap(Optional::stream).findFirst();
    if (complaint.isEmpty()) {
      use(wanted);
    }
    return complaint;
  }

  /// Why a feature cannot be used yet, if it cannot.
  public Optional<String> complaintAboutBeginning(Feature feature) {
    if (isInUse(feature)) {
      return Optional.empty();
    }
    if (servers.size() < otherServers) {
      return Optional.of(
          "only "
              + servers.size()
              + " of "
              + otherServers
              + " other servers were heard since this"
              + " one started: start the others, and ask again");
    }
    String old =
        servers.entrySet().stream()
            .filter(server -> !server.getValue().known().contains(feature.label()))
            .map(server -> server.getKey().toString())
            .collect(Collectors.joining(", "));
    return old.isEmpty()
        ? Optional.empty()
        : Optional.of(old + " does not know '" + feature.label() + "' yet: upgrade it first");
  }

  private void use(Set<Feature> more) {
    Set<Feature> all = EnumSet.noneOf(Feature.class);
    all.addAll(inUse);
    for (Feature feature : more) {
      if (all.add(feature)) {
        note.accept(feature);
      }
    }
    if (all.size() > inUse.size()) {
      inUse = Set.copyOf(all);
      whenMore.run();
    }
  }

  /// Labels as one text, for a message.
  public static String join(Set<String> labels) {
    return String.join(",", labels);
  }

  /// The labels that `join` has joined.
  public static SortedSet<String> split(String labels) {
    SortedSet<String> all = new TreeSet<>(Arrays.asList(labels.split(",", -1)));
    all.remove("");
    return all;
  }
}
