/// Exports the ledger, verifies exports, and builds proofs. [ClusterLedger] reads the certified
/// chains from running servers, and [Exporter] copies them into an [Export] directory.
/// [ExportVerifier] checks that directory offline against trusted heads. [Prover] proves a single
/// record, and [Pruner] deletes exported blocks from the servers. Federations use [FederatedLedger]
/// and [FederatedExport]. Both kinds of verification yield a [Completeness]. [KeyHistory] and
/// [RecordedTable] list changes, and [RowProof] proves an SQL row.
package meridian.ledger.audit;
