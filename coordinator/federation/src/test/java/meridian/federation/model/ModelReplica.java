package meridian.federation.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.federation.model.ModelBlockBuilder.Trick;
import meridian.federation.model.ModelProposal.Certificate;

/// A replica's part in agreement. A faulty one differs only in its [Trick] and its audience.
final class ModelReplica {
  static final int COUNT_MAX = 16;
  private static final int HEARTBEAT = 8;
  private static final int PIPELINE_BLOCKS = 3;

  final ModelWorld world;
  final ModelShard shard;
  final int index;
  final int signer;
  final boolean isHonest;
  final ModelFastPath fastPath;
  private final int member;
  private final int skew;
  private final Trick trick;
  private int downUntil;
  private int proposedAt;
  private boolean hasNews;

  /// The replicas that a faulty one sends to.
  int audience = -1;

  // Durable state.
  int view;
  Certificate highest;
  Certificate applied;

  /// The last block that it has prepared in this view.
  Optional<ModelBlock> tip;

  private int configuration;
  private final List<ModelRequest> notes = new ArrayList<>();

  // What a crash loses.
  ModelPacemaker pacemaker;
  ModelBacklog backlog = new ModelBacklog();
  private final SortedMap<Integer, ModelViewChange> viewChanges = new TreeMap<>();
  private final List<ModelProposal> waiting = new ArrayList<>();

  // Only for checks and flaws.
  private final Map<Long, ModelBlock> signed = new HashMap<>();
  private int previousView;
  private Optional<ModelBlock> previousTip;

  ModelReplica(ModelShard shard, int signer) {
    this.shard = shard;
    this.signer = signer;
    world = shard.world;
    index = shard.replicas.size();
    member = signer == world.shape.members() ? world.scenario.rekeyedMember : signer;
    skew = world.random.below(3);
    isHonest = !BitMasks.has(shard.faulty, signer);
    trick = isHonest ? Trick.NONE : world.scenario.trick;
    downUntil = isHonest || world.scenario.faultyCopies > 0 ? 0 : Integer.MAX_VALUE;
    highest = shard.genesis;
    applied = shard.genesis;
    tip = Optional.of(applied.block());
    previousTip = tip;
    pacemaker = new ModelPacemaker(this);
    fastPath = new ModelFastPath(this);
  }

  /// Rule A4.
  void crash() {
    downUntil = world.now + world.random.oneOf(1, 1, 3, 20);
    if (world.has(Flaw.A4_FORGETS_TIP)) {
      tip = applied.view() == view ? Optional.of(applied.block()) : Optional.empty();
    }
    if (world.has(Flaw.A4_FORGETS_CERTIFICATE)) {
      highest = applied;
    }
    if (world.has(Flaw.A4_FORGETS_VIEW) && tip.isEmpty()) {
      view = previousView;
      tip = previousTip;
    }
    if (world.has(Flaw.Y5_FORGETS_NOTES)) {
      notes.clear();
    }
    fastPath.crash();
    pacemaker = new ModelPacemaker(this);
    backlog = new ModelBacklog();
    notes.forEach(backlog::add);
    viewChanges.clear();
    waiting.clear();
    for (ModelProposal proposal : shard.proposals) {
      proposal.preparesAt[index] = 0;
      proposal.commitsAt[index] = 0;
    }
  }

  boolean isUp() {
    return downUntil <= world.now;
  }

  boolean isVoter() {
    return BitMasks.has(world.voters(view), signer);
  }

  int clock() {
    return world.now + skew;
  }

  ModelState state() {
    return applied.block().state;
  }

  void broadcast(ModelMessage message) {
    shard.replicas.forEach(to -> world.network.send(this, to, message));
  }

  void sendToLeader(ModelMessage message) {
    shard.signingAs(shard.leader(view)).forEach(to -> world.network.send(this, to, message));
  }

  void receive(int from, ModelMessage message) {
    switch (message) {
      case ModelMessage.Submit submit -> onSubmit(submit.request(), submit.isFast());
      case ModelMessage.Propose(ModelProposal proposal) -> {
        proposal.preparesAt[index] |= 1 << from;
        if (!waiting.contains(proposal)) {
          waiting.add(proposal);
        }
        prepareWaiting();
      }
      case ModelMessage.Prepare(ModelProposal proposal) -> {
        proposal.preparesAt[index] |= 1 << from;
        voteToCommit(proposal);
      }
      case ModelMessage.Commit(ModelProposal proposal) -> {
        proposal.commitsAt[index] |= 1 << from;
        var certificate = new Certificate(proposal, true, proposal.commitsAt[index]);
        if (certificate.isValid()) {
          apply(certificate);
        }
      }
      case ModelMessage.Status(Certificate theirs, int requestedView) -> {
        if (!world.has(Flaw.A5_NO_CATCHING_UP)
            && (theirs.isValid() || world.has(Flaw.A5_UNCHECKED_CERTIFICATE))) {
          apply(theirs);
        }
        if (requestedView / ModelWorld.VIEWS_PER_CONFIGURATION == configuration) {
          pacemaker.onRequest(from, requestedView);
        }
      }
      case ModelViewChange change -> {
        if (change.isValid(world)) {
          viewChanges.merge(
              change.signer(), change, (old, next) -> old.view() < next.view() ? next : old);
        }
      }
      case ModelMessage.Tentative(ModelTally tally) -> {
        tally.received[index] |= 1 << from;
        fastPath.vote();
      }
      case ModelMessage.Fast(ModelTally tally) -> fastPath.onFastVote(from, tally);
      case ModelMessage.Relay relay -> onRelay(relay);
      case ModelMessage.AskHeight(ModelRead read) -> fastPath.onRead(read);
      case ModelMessage.Height(ModelRead read, int height) -> read.onHeight(from, height);
    }
  }

  private void onSubmit(ModelRequest request, boolean isFast) {
    if (!request.isAdmissible()
        || request.ts > clock() + ModelWorld.AHEAD / 2
        || (!state().isNew(request) && trick != Trick.REPLAY)) {
      return;
    }
    hasNews |= backlog.add(request);
    if (request.kind == ModelRequest.Kind.NOTE && isHonest && !notes.contains(request)) {
      notes.add(request);
      request.noteHolders |= 1 << signer;
    }
    if (isFast && isVoter()) {
      fastPath.voteTentatively(request);
    }
  }

  void prepareWaiting() {
    int position = 0;
    while (position < waiting.size()) {
      ModelProposal proposal = waiting.get(position);
      boolean isAcceptable = proposal.view >= view && isVoter() && proposal.isValid();
      boolean lacksParent =
          !proposal.opensView()
              && !extendsTip(proposal)
              && proposal.block.height > applied.block().height;
      if (isEarly(proposal) || (isAcceptable && lacksParent)) {
        position++;
        continue;
      }
      waiting.remove(position);
      position = 0;
      if (isAcceptable && extendsTip(proposal)) {
        if (proposal.view > view) {
          enter(proposal.view);
        }
        sign(proposal);
        broadcast(new ModelMessage.Prepare(proposal));
        voteToCommit(proposal);
        fastPath.vote();
      }
    }
  }

  /// Rules D1 and J5.
  private boolean isEarly(ModelProposal proposal) {
    return proposal.view / ModelWorld.VIEWS_PER_CONFIGURATION > configuration
        || (proposal.block.state.time > clock() + ModelWorld.SKEW
            && !world.has(Flaw.J5_TIME_UNCHECKED));
  }

  /// Rule A1.
  private boolean extendsTip(ModelProposal proposal) {
    boolean forks = world.has(Flaw.A1_PREPARES_FORKS);
    if (proposal.opensView()) {
      return proposal.view > view || tip.isEmpty() || forks;
    }
    ModelBlock parent = proposal.block.parent;
    return proposal.view == view
        && tip.isPresent()
        && (forks ? tip.get().follows(parent) : tip.get() == parent);
  }

  private void sign(ModelProposal proposal) {
    tip = Optional.of(proposal.block);
    proposal.preparedBy |= 1 << signer;
    proposal.preparesAt[index] |= 1 << signer;
    // A flaw must do harm beyond this.
    if (isHonest && world.has(Flaw.NONE)) {
      ModelOracle.check(
          signed.computeIfAbsent(proposal.rank(), _ -> proposal.block) == proposal.block,
          "an honest replica signs two blocks");
    }
  }

  /// Rules A2 and A3.
  private void voteToCommit(ModelProposal proposal) {
    var prepared = new Certificate(proposal, false, proposal.preparesAt[index]);
    if (!BitMasks.has(proposal.preparedBy, signer)
        || BitMasks.has(proposal.commitsAt[index], signer)
        || (proposal.view != view && !world.has(Flaw.A3_COMMITS_IN_LEFT_VIEW))
        || !prepared.isValid()) {
      return;
    }
    highest = prepared.outranks(highest) ? prepared : highest;
    if (world.has(Flaw.A2_ONE_PHASE)) {
      apply(new Certificate(proposal, true, prepared.signers()));
      return;
    }
    proposal.committedBy |= 1 << signer;
    proposal.commitsAt[index] |= 1 << signer;
    broadcast(new ModelMessage.Commit(proposal));
    if (new Certificate(proposal, true, proposal.committedBy | shard.faulty).isValid()) {
      shard.commit(proposal.block);
    }
  }

  /// Rules A5 and D1.
  private void apply(Certificate certificate) {
    ModelBlock block = certificate.block();
    ModelBlock before = applied.block();
    if (!certificate.outranks(applied) || block.height < before.height || !certificate.isCommit()) {
      return;
    }
    if (isHonest) {
      shard.commit(block);
    }
    applied = certificate;
    highest = applied.outranks(highest) ? applied : highest;
    if (applied.view() > view) {
      enter(applied.view());
    }
    if (applied.view() == view && (tip.isEmpty() || block.follows(tip.get()))) {
      tip = Optional.of(block);
    }
    if (block.state.configuration > configuration) {
      configuration = block.state.configuration;
      world.reached.add("key change");
      if (view < ModelWorld.VIEWS_PER_CONFIGURATION) {
        enter(ModelWorld.VIEWS_PER_CONFIGURATION);
        tip = Optional.of(block);
      }
    }
    long votedIds = block.state.knownIds & ~before.state.knownIds;
    pacemaker.applied(votedIds);
    fastPath.dropObsolete();
    backlog.ids |= votedIds;
    if (Math.floorMod(member - block.height, world.shape.members()) <= 2 * world.shape.faults()) {
      for (int id : BitMasks.of(votedIds)) {
        relay(id, block.state.votes.get(id).txn().participants, false);
      }
    }
    hasNews = true;
    prepareWaiting();
    fastPath.vote();
    fastPath.answerReads();
  }

  /// Rule Z3.
  void relay(int id, int shards, boolean wantsReply) {
    for (int other : BitMasks.of(shards & ~(1 << shard.number))) {
      for (ModelReplica to : world.shards.get(other).replicas) {
        if (to.member == member) {
          world.network.send(this, to, new ModelMessage.Relay(applied, id, wantsReply));
        }
      }
    }
  }

  private void onRelay(ModelMessage.Relay relay) {
    if (relay.proof().vote(relay.id()).isPresent()) {
      hasNews |= backlog.add(relay.id(), relay.proof());
      if (relay.wantsReply() && state().knows(relay.id())) {
        relay(relay.id(), 1 << relay.proof().block().shard.number, false);
      }
    }
  }

  void enter(int nextView) {
    if (tip.isPresent()) {
      previousView = view;
      previousTip = tip;
    }
    view = nextView;
    tip = Optional.empty();
    fastPath.enteredView();
    pacemaker.enteredView();
  }

  void tick() {
    pacemaker.tick();
    if (world.now % 4 == 0) {
      prepareWaiting();
    }
    if (shard.leader(view) == signer) {
      tip.ifPresentOrElse(this::extend, this::openView);
    }
  }

  private void openView() {
    List<ModelViewChange> changes =
        viewChanges.values().stream()
            .filter(change -> change.view() == view && world.count(1 << change.signer(), view) == 1)
            .toList();
    if (changes.size() >= world.quorumUnless(Flaw.V2_FEW_VIEW_CHANGES)) {
      ModelBlock base = ModelViewChange.base(changes, world).block();
      propose(base.newViewBlock(view, ModelViewChange.adopted(changes, world), clock()), changes);
    }
  }

  private void extend(ModelBlock parent) {
    boolean isDue = world.now - proposedAt >= HEARTBEAT;
    if (parent.endsConfigurationOf(view)
        || parent.height > applied.block().height + PIPELINE_BLOCKS
        || !(hasNews || isDue)) {
      return;
    }
    hasNews = false;
    Trick chosen = world.isHealed || world.random.percent(30) ? trick : Trick.NONE;
    ModelBlock block = new ModelBlockBuilder(world, backlog, chosen).build(parent, clock());
    if (isDue || !block.entries.isEmpty()) {
      propose(block, List.of());
    }
  }

  private void propose(ModelBlock block, List<ModelViewChange> changes) {
    var proposal = new ModelProposal(view, block, changes);
    proposedAt = world.now;
    sign(proposal);
    broadcast(new ModelMessage.Propose(proposal));
    world.adversary.support(proposal);
    fastPath.vote();
  }
}
