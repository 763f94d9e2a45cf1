package meridian.federation.model;

import meridian.federation.model.ModelProposal.Certificate;

/// A message between replicas.
sealed interface ModelMessage
    permits ModelViewChange,
        ModelMessage.Submit,
        ModelMessage.Propose,
        ModelMessage.Prepare,
        ModelMessage.Commit,
        ModelMessage.Status,
        ModelMessage.Tentative,
        ModelMessage.Fast,
        ModelMessage.Relay,
        ModelMessage.AskHeight,
        ModelMessage.Height {
  record Submit(ModelRequest request, boolean isFast) implements ModelMessage {}

  record Propose(ModelProposal proposal) implements ModelMessage {}

  record Prepare(ModelProposal proposal) implements ModelMessage {}

  record Commit(ModelProposal proposal) implements ModelMessage {}

  record Status(Certificate applied, int requestedView) implements ModelMessage {}

  record Tentative(ModelTally tally) implements ModelMessage {}

  record Fast(ModelTally tally) implements ModelMessage {}

  record Relay(Certificate proof, int id, boolean wantsReply) implements ModelMessage {}

  record AskHeight(ModelRead read) implements ModelMessage {}

  record Height(ModelRead read, int height) implements ModelMessage {}
}
