package meridian.federation.node;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.membership.Configuration;
import meridian.federation.validate.WriteRights;
import meridian.model.AbortReason;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.LeaseSpace;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.PeerKeys;
import meridian.model.RefusalDetail;
import meridian.model.RequestResults;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Write;
import meridian.program.Procedure;
import meridian.rights.RequestAuthorizer;
import meridian.txn.ClientMessage;
import meridian.txn.PlacementRequest;
import meridian.txn.Reading;

/// Rejects client requests early if the replicas would refuse them or a federation does not support
/// them, and serves the procedures of one configuration. Replicas do not rely on these checks.
final class ClientPolicy implements RequestAuthorizer {
  private final Configuration configuration;
  private final int member;
  private final WriteRights rights;
  private final SortedMap<String, Procedure> procedures = new TreeMap<>();

  ClientPolicy(Configuration configuration, int member) {
    this.configuration = configuration;
    this.member = member;
    this.rights = new WriteRights(configuration);
    // Clients assume that a procedure version is immutable, so each configuration uses a new
    // version.
    rights
        .procedures()
        .forEach(
            procedure ->
                procedures.put(
                    procedure.name(), procedure.withVersion(configuration.number() + 1)));
  }

  Configuration configuration() {
    return configuration;
  }

  @Override
  public Optional<Complaint> refusal(NodeId client, ClientMessage.Request request) {
    return switch (request) {
      case ClientMessage.Commit commit ->
          invalidId(commit.txn())
              .or(() -> prematureRequestId(commit.writes().stream().map(Write::key)))
              .or(
                  () ->
                      prematureMessage(
                          commit.writes().stream()
                              .filter(Write.Put.class::isInstance)
                              .map(Write::key)))
              .or(() -> forbidden(commit.writes()));
      case ClientMessage.Execute execute when execute.call().program().expiresKeys() ->
          withoutExpiry();
      case ClientMessage.Execute execute ->
          invalidId(execute.txn())
              .or(() -> prematureRequestId(execute.call().footprint().writes().stream()))
              .or(() -> prematureMessage(execute.call().footprint().writes().stream()))
              .or(() -> denial(rights.refusal(member, execute.call())));
      case ClientMessage.Resolve resolve -> invalidId(resolve.token().txn());
      case ClientMessage.Read read when read.mode() == Reading.Mode.NOW ->
          unsupported("reads by the clock", "use a strict read");
      case ClientMessage.OfStages _ ->
          unsupported("transactions beyond the limits of one commit", "split the transaction");
      case ClientMessage.FeedRequest _ ->
          unsupported("change feeds", "use a watch, and resume it from its token");
      case ClientMessage.AskTickets _, ClientMessage.EtcdRequest _ ->
          unsupported("requests of etcd's API", "connect to an ordinary cluster");
      case ClientMessage.ChangeAccess _ ->
          unsupported("users and grants", "the configuration has each member's rights");
      case ClientMessage.CreateProcedure create when agreed(create.procedure()).isPresent() ->
          Optional.empty();
      case ClientMessage.CreateProcedure _, ClientMessage.RemoveProcedure _ ->
          unsupported(
              "procedures outside the configuration",
              "change them with `meridian federation approve`");
      case ClientMessage.RestoreMetadata restore
          when restore.rows().stream().anyMatch(row -> row.kind().equals(PlacementRequest.KIND)) ->
          unsupported("tablespaces", "the configuration places the shards");
      case ClientMessage.RestoreMetadata restore when !restore.rows().isEmpty() ->
          unsupported("restored users, settings and procedures", "restore only the data");
      case ClientMessage.Hello _,
          ClientMessage.Read _,
          ClientMessage.Poll _,
          ClientMessage.KeepSnapshot _,
          ClientMessage.KeepTurns _,
          ClientMessage.FindProcedure _,
          ClientMessage.ListProcedures _,
          ClientMessage.OfMetadata _ ->
          Optional.empty();
    };
  }

  private Optional<Complaint> prematureRequestId(Stream<Key> written) {
    return !configuration.storesRequestResults() && written.anyMatch(RequestResults.ALL::contains)
        ? Optional.of(
            Complaint.invalid(
                "request ids require `rules: 2` in a federation: approve that, or omit the id"))
        : Optional.empty();
  }

  /// Earlier rules would store a message and never send it. Their other keys stay writable.
  private Optional<Complaint> prematureMessage(Stream<Key> written) {
    return !configuration.reservesPeerKeys() && written.anyMatch(PeerKeys::isMessage)
        ? Optional.of(Complaint.invalid("messages to peers require `rules: 3`: approve that first"))
        : Optional.empty();
  }

  private Optional<Complaint> forbidden(List<Write> writes) {
    // Check this before the rights, whose error would hide the cause. Locks write such keys too.
    if (Loops.any(
        writes, write -> write.setsLifetime() && RequestResults.ALL.contains(write.key()))) {
      return unsupported("locks", "use a transaction");
    }
    for (Write write : writes) {
      if (write.setsLifetime() || LeaseSpace.contains(write.key())) {
        return withoutExpiry();
      }
      Optional<Complaint> complaint =
          write instanceof Write.DeleteRange
              ? unsupported("range deletions", "delete the keys one by one")
              : denial(rights.refusal(member, write));
      if (complaint.isPresent()) {
        return complaint;
      }
    }
    return Optional.empty();
  }

  private Optional<Complaint> denial(Optional<AbortReason> refusal) {
    return refusal.map(
        why ->
            new Complaint(
                ErrorReason.PERMISSION_DENIED,
                why.key().map(key -> "key " + key + ": ").orElse("") + why.detail(),
                why.key().flatMap(this::missingRight).orElse(RefusalDetail.Plain.NONE)));
  }

  private Optional<RefusalDetail> missingRight(Key key) {
    return configuration
        .member(member)
        .map(one -> new RefusalDetail.MissingMemberRight(one.name(), key));
  }

  private static Optional<Complaint> invalidId(TxnId txn) {
    return MemberTxnIds.memberOf(txn) == 0
        ? Optional.empty()
        : Optional.of(
            Complaint.invalid(
                "the attempt number of "
                    + txn
                    + " must be below 2^24 in a federation: use the id that the client has reported"));
  }

  private static Optional<Complaint> withoutExpiry() {
    return unsupported("expiring keys and leases", "delete keys explicitly");
  }

  private static Optional<Complaint> unsupported(String what, String remedy) {
    return Optional.of(Complaint.invalid(what + " are not supported in a federation: " + remedy));
  }

  private Optional<Procedure> agreed(Procedure wanted) {
    return Optional.ofNullable(procedures.get(wanted.name())).filter(wanted::isSameAs);
  }

  /// Answers a request about procedures that has passed authorization.
  ClientMessage.Reply answer(ClientMessage.OfDirectory request) {
    return switch (request) {
      case ClientMessage.FindProcedure find -> find(find);
      case ClientMessage.CreateProcedure create ->
          new ClientMessage.ProcedureFound(create.id(), agreed(create.procedure()).orElseThrow());
      case ClientMessage.ListProcedures list ->
          new ClientMessage.ProceduresListed(
              list.id(), procedures.values().stream().map(Procedure::signature).toList());
      case ClientMessage.OfMetadata metadata ->
          new ClientMessage.MetadataPage(metadata.id(), List.of());
      case ClientMessage.RemoveProcedure _,
          ClientMessage.ChangeAccess _,
          ClientMessage.AskTickets _,
          ClientMessage.EtcdRequest _,
          ClientMessage.FeedRequest _ ->
          throw new IllegalStateException("not refused: " + request);
    };
  }

  private ClientMessage.Reply find(ClientMessage.FindProcedure request) {
    Procedure found = procedures.get(request.name());
    if (found != null
        && (request.version() == 0 || request.version() == found.signature().version())) {
      return new ClientMessage.ProcedureFound(request.id(), found);
    }
    String why =
        "the federation's configuration has no %sprocedure '%s': list the procedures"
            .formatted(
                found == null ? "" : "version " + request.version() + " of ", request.name());
    return ClientMessage.Refused.of(
        request.id(), new Complaint(ErrorReason.NOT_FOUND, why), 0, Timestamp.ZERO);
  }
}
