package meridian.ledger.audit;

import static meridian.ledger.audit.AuditFixture.commit;
import static meridian.ledger.audit.AuditFixture.run;
import static meridian.ledger.audit.AuditFixture.shows;
import static meridian.ledger.audit.AuditFixture.txn;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.ledger.format.Block;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.Proof;
import meridian.ledger.format.TestChain;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.codec.TupleWriter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who changed which columns (rules T28 and T29).
class RowAuditTest {
  private final TestChain chain = new TestChain(new ShardId(1), KeyRange.ALL);
  @TempDir private Path directory;
  private AuditFixture audit;

  @BeforeEach
  void createFixture() {
    audit = new AuditFixture(directory);
  }

  private static Key definitionKey(long table) {
    return Key.wrap(new TupleWriter().raw(SqlKeyLayout.table(0)).integer(table).toBytes());
  }

  /// The stored form of `account (id NUMERIC(5, 1) PRIMARY KEY, <column> BIGINT)`.
  private static Optional<Value> definition(String column) {
    var out = new TupleWriter().integer(1).text("account").integer(1).integer(1).integer(2);
    out.text("id")
        .integer(0)
        .text("NUMERIC(5, 1)")
        .bool(false)
        .integer(0)
        .nullValue()
        .text("")
        .nullValue();
    out.text(column)
        .integer(1)
        .text("BIGINT")
        .bool(true)
        .integer(0)
        .nullValue()
        .text("")
        .nullValue();
    out.integer(2).integer(1); // places, indexes
    out.integer(1).text("pk").integer(1).integer(1).integer(0).bool(true).bool(true);
    return Optional.of(Value.wrap(out.integer(1).integer(0).text("").toBytes()));
  }

  /// The key of the row with id 7.
  private static Key rowKey(long table) {
    return Key.wrap(
        new TupleWriter().raw(SqlKeyLayout.table(table)).integer(1).integer(70).toBytes());
  }

  private static Optional<Value> row(long amount) {
    return Optional.of(Value.wrap(new TupleWriter().integer(70).integer(amount).toBytes()));
  }

  @Test
  void aRowIsDecodedWithTheDefinitionOfItsTime() throws IOException {
    commit(chain, 1, "root", definitionKey(1), definition("balance"));
    commit(chain, 2, "ada", rowKey(1), row(100));
    commit(chain, 3, "root", definitionKey(1), definition("debt"));
    commit(chain, 4, "bob", rowKey(1), row(60));
    commit(chain, 5, "eve", rowKey(1), Optional.of(Value.utf8("junk")));
    commit(chain, 6, "root", definitionKey(1), Optional.empty());
    commit(chain, 7, "sweeper", rowKey(1), Optional.empty());
    commit(chain, 8, "root", definitionKey(2), definition("fresh"));
    commit(chain, 9, "ada", rowKey(2), row(1));
    audit.keep(chain);

    shows(
        "ada .*\"id\":\"7.0\",\"balance\":100}\n.*bob .*\"debt\":60}\nwarning.*\n.*eve .*junk\n.*root .*drop-table\n.*ada .*\"fresh\":1}",
        audit.history(0, "--table public.account 7"));
    shows("cannot read '7.04'", audit.history(64, "--table account 7.04"));
    shows("one value for each column", audit.history(64, "--table account 7 8"));
    shows("no definition of table other", audit.history(64, "--table other 7"));
  }

  @Test
  void theProofOfARowBindsItsKeyAndDefinition() throws IOException {
    Timestamp ts = Timestamp.ofMillis(1);
    Block block =
        chain.append(
            ts.next(),
            new ChainRecord.Read(definitionKey(1), ts, definition("balance")),
            new ChainRecord.Read(rowKey(1), ts, row(100)),
            new ChainRecord.Read(definitionKey(1), ts.next(), definition("debt")),
            new ChainRecord.Read(rowKey(2), ts, Optional.empty()));
    audit.keep(chain);
    List<Value> reads =
        IntStream.range(0, 4)
            .mapToObj(
                i -> Value.wrap(Proof.of(chain, block, i, chain.head().orElseThrow()).encode()))
            .toList();

    shows("(?s)account.*\"balance\":100.*basis +head", check(0, "7", reads.get(0), reads.get(1)));
    shows("not that of the named row", check(1, "8", reads.get(0), reads.get(1)));
    shows("not that of the named row", check(1, "7", reads.get(0), reads.get(3)));
    shows("different times", check(1, "7", reads.get(2), reads.get(1)));
  }

  private String check(int exitCode, String id, Value definition, Value row) throws IOException {
    Path file =
        Files.write(
            directory.resolve("proof"), new RowProof(List.of(id), definition, row).encode());
    return run(exitCode, "check", file, "--head", audit.head());
  }

  @Test
  void eachChangeNamesOnlyItsOwnAuthors() throws IOException {
    Timestamp ts = Timestamp.ofMillis(3);
    var ada = new ChainRecord.Author(txn(1), ts, "ada");
    var bob = new ChainRecord.Author(txn(2), ts, "bob");
    chain.append(
        Timestamp.ZERO,
        new ChainRecord.Committed(txn(3), ts),
        new ChainRecord.Ran(txn(2), ts, true),
        ada);
    chain.append(
        ts,
        bob,
        new ChainRecord.Added(Key.utf8("both"), ts, 1),
        bob,
        new ChainRecord.Added(Key.utf8("one"), ts, 1));
    chain.put("one", "anonymous");
    audit.keep(chain);

    shows("head +ada,bob +" + txn(3), audit.history(0, "both"));
    shows(
        txn(2) + ",add,1,bob\n.*,anonymous,\n",
        audit.history(0, "one --format csv").replace("\"", ""));
    Path proof = directory.resolve("proof");
    run(0, "prove", "--txn", txn(2), "--from", audit.export(), "--out", proof);
    shows("(?s)committed.*user +bob", run(0, "check", proof, "--head", audit.head()));
  }
}
