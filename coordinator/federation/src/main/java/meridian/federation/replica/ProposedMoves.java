package meridian.federation.replica;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.federation.block.Block;
import meridian.federation.entry.Approval;
import meridian.federation.entry.Entry;
import meridian.federation.entry.Receipt;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.Server;
import meridian.federation.validate.Validator;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordTable;

/// The new addresses in each member's latest approval. A server may move there before its peers
/// have committed the change, and they may need its vote to commit it (rule D12).
final class ProposedMoves {
  private record Proposal(int number, List<Server> moved) {
    static Proposal read(Decoder in) {
      return new Proposal(in.i32(), in.list(Integer.MAX_VALUE, Server::read));
    }

    void write(Encoder out) {
      out.i32(number).list(moved, Server::write);
    }
  }

  private final Validator validator;
  private final RecordTable table;
  private final SortedMap<Integer, Proposal> byMember = new TreeMap<>();

  ProposedMoves(Validator validator, BufferedRecords records) {
    this.validator = validator;
    this.table = records.table(validator.state().shard(), 'W');
    for (Key name : table.names()) {
      byMember.put(
          (int) RecordTable.number(name),
          Decoder.decode(table.get(name).orElseThrow(), Proposal::read));
    }
  }

  void applied(Block block) {
    if (block.header().shard().equals(ShardId.DIRECTORY)) {
      block.entries().stream()
          .filter(leaf -> !Receipt.isReceipt(leaf))
          .forEach(leaf -> admitted(Entry.decode(leaf).submission()));
    }
  }

  void admitted(Submission submission) {
    if (submission instanceof Approval approval) {
      var proposal =
          new Proposal(
              approval.proposal().number(),
              approval.proposal().servers().filter(this::isMoved).toList());
      byMember.put(approval.member(), proposal);
      table.put(approval.member(), Encoder.encode(proposal::write));
    }
  }

  private boolean isMoved(Server proposed) {
    return configuration()
        .server(proposed.id())
        .filter(agreed -> !agreed.hasPeerAddressOf(proposed))
        .isPresent();
  }

  /// Returns the pending moves that this server's member or f + 1 members have approved. Faulty
  /// members alone cannot make it dial an address.
  List<Server> trustedBy(NodeId self) {
    Map<Server, Integer> support = new LinkedHashMap<>();
    int needed = configuration().faultsMax() + 1;
    for (Member member : configuration().members()) {
      Proposal proposal = byMember.get(member.number());
      if (proposal != null && proposal.number > validator.applied().governance().approved()) {
        int weight = member.server(self).isPresent() ? needed : 1;
        proposal.moved.forEach(server -> support.merge(server, weight, Integer::sum));
      }
    }
    support.values().removeIf(weight -> weight < needed);
    return List.copyOf(support.keySet());
  }

  private Configuration configuration() {
    return validator.applied().head().configuration();
  }
}
