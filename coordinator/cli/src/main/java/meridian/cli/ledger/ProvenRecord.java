package meridian.cli.ledger;

import io.vertx.core.json.JsonObject;
import meridian.federation.audit.Claim;
import meridian.federation.audit.ClaimProof;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.Proof;
import meridian.model.Value;

/// The proof of a record, from an ordinary cluster or a federation.
///
/// @param file the encoded proof
/// @param fields its claim, formatted for output
record ProvenRecord(Value file, ChainRecord record, JsonObject fields) {
  static ProvenRecord of(Proof proof) {
    return new ProvenRecord(
        Value.wrap(proof.encode()),
        ChainRecord.decode(proof.record()),
        LedgerOutputFields.of(proof));
  }

  static ProvenRecord of(ClaimProof proof) {
    return switch (proof.claim()) {
      case Claim.Effect(ChainRecord record) ->
          new ProvenRecord(Value.wrap(proof.encode()), record, FederatedOutputFields.of(proof));
      case Claim.Noted _ ->
          throw new InvalidChain("expected the proof of a read, but found that of a note");
    };
  }
}
