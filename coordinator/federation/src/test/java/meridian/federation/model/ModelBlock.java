package meridian.federation.model;

import java.util.ArrayList;
import java.util.List;

/// A block, with the state after it. The genesis block is its own parent.
final class ModelBlock {
  /// The commit of one part.
  record Effect(ModelRequest part, int ts, long inputs) {}

  final ModelShard shard;
  final ModelBlock parent;
  final int height;
  final boolean opensView;
  final ModelState state;
  final List<ModelEntry> entries = new ArrayList<>();
  final List<Effect> effects = new ArrayList<>();
  boolean isValid = true;

  ModelBlock(ModelShard shard) {
    this.shard = shard;
    parent = this;
    height = 0;
    opensView = false;
    state = new ModelState(shard.world, shard.number);
  }

  ModelBlock(ModelBlock parent, int clock, boolean opensView) {
    this.parent = parent;
    this.opensView = opensView;
    shard = parent.shard;
    height = parent.height + 1;
    state = new ModelState(parent.state, clock);
  }

  void add(ModelEntry entry) {
    entries.add(entry);
    isValid &= state.execute(entry, this);
  }

  boolean follows(ModelBlock ancestor) {
    return height > ancestor.height ? parent.follows(ancestor) : this == ancestor;
  }

  /// Returns the blocks after an ancestor's height, through this one.
  List<ModelBlock> branchAbove(int ancestorHeight) {
    List<ModelBlock> branch = new ArrayList<>();
    for (ModelBlock block = this; block.height > ancestorHeight; block = block.parent) {
      branch.add(block);
    }
    return branch.reversed();
  }

  /// Rule D1.
  boolean endsConfigurationOf(int view) {
    return state.configuration > view / ModelWorld.VIEWS_PER_CONFIGURATION
        && !shard.world.has(Flaw.D1_EXTENDS_LAST_BLOCK);
  }

  /// Returns the first block of a view that builds on this one (rules V2, D1).
  ModelBlock newViewBlock(int view, List<ModelRequest> adopted, int clock) {
    if (endsConfigurationOf(view)) {
      return this;
    }
    var block = new ModelBlock(this, clock, true);
    adopted.forEach(
        request -> block.add(new ModelEntry.Vote(request, block.state.verdict(request, true))));
    return block;
  }
}
