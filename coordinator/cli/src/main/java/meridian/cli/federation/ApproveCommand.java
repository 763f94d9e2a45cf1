package meridian.cli.federation;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import meridian.admin.AdminException;
import meridian.admin.FederationApprovals;
import meridian.admin.FederationRequest;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.client.MeridianException;
import meridian.exit.ExitCode;
import meridian.federation.config.FederatedConfig;
import meridian.federation.entry.Approval;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.ConfigurationProposals;
import meridian.federation.membership.Member;
import meridian.federation.membership.PeerFederation;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.SigningDomain;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.model.ErrorReason;
import meridian.model.Timestamp;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `meridian federation approve`: approves a changed cluster file on behalf of one organization.
@Command(
    name = "approve",
    description = {
      "Approves a cluster file with other members, rights, procedures or peers.",
      "It takes effect once a quorum has approved the same file: three of four. Your approval replaces your previous one; approve the file in force to withdraw it."
    },
    footer = {
      "  meridian federation approve next.yaml --key acme/member.key \\",
      "    --at 127.0.0.1:7101 --tls acme/admin"
    })
final class ApproveCommand extends FederationSubcommand {
  /// The maximum size of a proposal, whose Base64 encoding must fit in one HTTP API request.
  private static final int PROPOSAL_BYTES_MAX = 190 * 1024;

  @Mixin private ServerOptions server = new ServerOptions();
  @Mixin private MemberKeyOption key = new MemberKeyOption();

  @Option(
      names = "--dry-run",
      description = "Show the changes and the approvals so far, and sign nothing.")
  private boolean isDryRun;

  @Parameters(paramLabel = "FILE", description = "The proposed cluster file.")
  private Path file = Path.of("");

  @Override
  int run() throws AdminException, IOException, InterruptedException {
    Configuration wanted = FederatedConfig.configurationIn(file);
    try (AdminClient client = server.client()) {
      FederationApprovals before = client.send(Routes.FEDERATION_APPROVALS);
      Configuration approved = approvedIn(before);
      Member member = key.ownerIn(approved);
      Configuration proposal = propose(approved, before.highestMember(), wanted);
      ConfigurationDiff.between(approved, proposal).forEach(this::note);
      noteIgnoredKeys(wanted, proposal);
      try {
        for (PeerFederation peer : proposal.peers().current()) {
          new NewPeerCheck(approved, member, server).run(peer.name(), peer.id());
        }
      } catch (MeridianException failure) {
        return fail(
            ExitCode.of(failure),
            "a new peer needs the server's client address: " + failure.getMessage());
      }
      return report(
          proposal,
          isDryRun
              ? before
              : client.send(Routes.FEDERATION_APPROVE, sign(proposal, member, before)));
    }
  }

  private Configuration propose(Configuration approved, int highestMember, Configuration wanted) {
    try {
      Configuration proposal = ConfigurationProposals.propose(approved, highestMember, wanted);
      ConfigurationProposals.check(approved, proposal);
      ConfigurationProposals.excessiveMoves(approved, proposal)
          .ifPresent(
              why -> {
                throw new InvalidChain(why);
              });
      CodecSupport.require(
          Encoder.encode(proposal::write).length <= PROPOSAL_BYTES_MAX,
          "a proposal must fit in 190 KiB: shorten or remove procedures");
      return proposal;
    } catch (InvalidChain invalid) {
      throw new IllegalArgumentException(file + ": " + invalid.getMessage(), invalid);
    }
  }

  private void noteIgnoredKeys(Configuration wanted, Configuration proposal) {
    wanted.members().stream()
        .flatMap(member -> member.servers().stream())
        .filter(one -> !proposal.hasVoter(one.id(), one.key()))
        .forEach(
            one ->
                note(
                    "note: "
                        + one.id()
                        + " keeps its current key, which only `meridian federation rekey` changes"));
  }

  private FederationRequest.Approve sign(
      Configuration proposal, Member member, FederationApprovals state) throws IOException {
    Hash federation = Decoder.decode(HexFormat.of().parseHex(state.federation()), Hash::read);
    Approval approval =
        Approval.sign(
            new SigningDomain(federation, SignatureScheme.ED25519),
            proposal,
            member.number(),
            Timestamp.ofMillis(System.currentTimeMillis()),
            key.signer());
    return new FederationRequest.Approve(
        Base64.getEncoder().encodeToString(Encoder.encode(approval::write)));
  }

  private int report(Configuration proposal, FederationApprovals state) {
    Configuration approved = approvedIn(state);
    if (ConfigurationProposals.refusal(approved, proposal).isEmpty()
        && ConfigurationProposals.changesNothing(approved, proposal)) {
      return print("in force", List.of(), 0);
    }
    if (approved.number() >= proposal.number()) {
      return fail(
          ExitCode.of(ErrorReason.UNAVAILABLE),
          "another configuration has taken effect meanwhile: review the changes with --dry-run, and approve again");
    }
    String hash = proposal.hash().toString();
    List<String> members = new ArrayList<>();
    for (FederationApprovals.Pending pending : state.pending()) {
      if (pending.proposal().equals(hash)) {
        members.add(pending.member());
      } else {
        note("note: " + pending.member() + " has last approved a different file");
      }
    }
    return print("pending", members, approved.quorum() - members.size());
  }

  private int print(String state, List<String> members, int missing) {
    format.print(
        JsonObject.of("state", state, "approvals", members, "missing", missing).encode(),
        List.of(
            List.of("state", "approvals", "missing"),
            List.of(state, String.join(" ", members), Integer.toString(missing))),
        spec);
    return ExitCode.OK;
  }

  static Configuration approvedIn(FederationApprovals state) {
    return Decoder.decode(Base64.getDecoder().decode(state.approved()), Configuration::read);
  }
}
