package meridian.cli.ledger;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.exit.ExitCode;
import meridian.federation.entry.MemberTxnIds;
import meridian.ledger.audit.AuditException;
import meridian.ledger.audit.Export;
import meridian.ledger.audit.KeyHistory;
import meridian.ledger.audit.RecordedTable;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.KeyText;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.recorded.RecordedRows;
import meridian.terminal.TableLayout;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `meridian ledger history`: lists every change of a key or row in a verified export.
@Command(
    name = "history",
    description = {
      "Verifies an export, and lists every change of a key or row with its user and transaction id.",
      "JSON output has one object on each line."
    },
    footer = {
      "  meridian ledger history balance/alice --from audit --since may.head",
      "  meridian ledger history --table account alice --from audit --since may.head"
    })
final class LedgerHistory extends VerifyingCommand {
  private static final List<String> TITLES =
      List.of("time", "shard", "block", "basis", "user", "transaction", "change", "value");
  private static final TableLayout LAYOUT = TableLayout.fixed(24, 5, 8, 10, 12, 40, 12, 0);

  @Mixin private FederationOption federation = new FederationOption();

  @Parameters(
      paramLabel = "KEY",
      arity = "1..*",
      description =
          "Text, a tuple, or 0x and hexadecimal digits. With --table, a value for each column of the primary key.")
  private List<String> key = new ArrayList<>();

  @Option(
      names = "--table",
      paramLabel = "NAME",
      description = "List a row of this SQL table, with its columns.")
  private Optional<String> table = Optional.empty();

  @Option(
      names = "--incomplete",
      description =
          "Also list changes after the time through which all shards are complete, with the basis `incomplete`.")
  private boolean listsIncomplete;

  @Option(names = "--from", required = true, paramLabel = "DIR", description = "The export.")
  private Path directory = Path.of("");

  private final Set<String> notes = new HashSet<>();
  private Timestamp completeThrough = Timestamp.ZERO;
  private long omitted;

  @Override
  void run() throws IOException {
    if (table.isPresent()) {
      listRow(table.get());
    } else if (key.size() == 1) {
      listKey(KeyText.parse(key.getFirst()));
    } else {
      throw new IllegalArgumentException(
          "specify one key, or --table and the values of a primary key");
    }
    if (omitted > 0) {
      warn("later changes that are not listed: " + omitted + "; to see them, specify --incomplete");
    }
  }

  /// Prints each line once, although the history of a row verifies the export twice.
  @Override
  void note(String line) {
    if (notes.add(line)) {
      super.note(line);
    }
  }

  private void listKey(Key wanted) throws IOException {
    try (var history = new KeyHistory(List.of(wanted), KeyRange.NONE)) {
      collect(history);
      printTitles();
      history.forEach(wanted, change -> print(change, new JsonObject()));
    }
  }

  /// Reads the export twice, because the keys of a row follow from definitions in any shard.
  private void listRow(String name) throws IOException {
    try (var catalog = new KeyHistory(List.of(), SqlKeyLayout.definitions())) {
      Hash heads = collect(catalog);
      Map<RecordedTable, Key> keys = rowKeys(name, catalog);
      try (var history = new KeyHistory(keys.values(), KeyRange.NONE)) {
        if (!collect(history).equals(heads)) {
          throw new AuditException(
              ExitCode.CANNOT_CREATE, "the export changed while it was read: try again");
        }
        printTitles();
        for (var row : keys.entrySet()) {
          row.getKey()
              .forEachChange(
                  row.getValue(), history, change -> print(change, decode(change, row.getKey())));
        }
      }
    }
  }

  private Map<RecordedTable, Key> rowKeys(String name, KeyHistory catalog) throws IOException {
    Map<RecordedTable, Key> keys = new LinkedHashMap<>();
    List<String> misfits = new ArrayList<>();
    for (RecordedTable one : RecordedTable.named(name, catalog, this::warn)) {
      try {
        keys.put(one, RecordedRows.keyOf(one.last(), key));
      } catch (IllegalArgumentException misfit) {
        misfits.add(String.valueOf(misfit.getMessage()));
      }
    }
    if (keys.isEmpty()) {
      throw new IllegalArgumentException(
          misfits.isEmpty()
              ? "the export has no definition of table "
                  + name
                  + ": check the name, or restore pruned segments"
              : misfits.getLast());
    }
    misfits.forEach(misfit -> warn("skipping another table that had this name: " + misfit));
    return keys;
  }

  /// Verifies the export, and returns the hash of its heads.
  private Hash collect(KeyHistory history) throws IOException {
    if (federation.isPresent()) {
      var verified =
          verify(
              federation,
              directory,
              (block, records) -> history.add(block.header().shard(), block.height(), records));
      completeThrough = verified.completeness().through();
      return Hash.of(verified.heads().encode());
    }
    var verified =
        verify(
            new Export(directory),
            (header, records) -> history.add(header.shard(), header.height(), records));
    completeThrough = verified.completeness().through();
    return Hash.of(verified.heads().encode());
  }

  private JsonObject decode(KeyHistory.Change change, RecordedTable owner) {
    Optional<TableDefinition> definition = owner.definitionOf(change);
    var fields = JsonObject.of("table", definition.orElse(owner.last()).name());
    if (change.value().isEmpty() || change.kind().equals("add")) {
      return fields;
    }
    if (definition.isEmpty()) {
      warn("values that precede the table's first definition in the export are shown as bytes");
      return fields;
    }
    try {
      return fields.put(
          "columns",
          LedgerOutputFields.columns(RecordedRows.columns(definition.get(), change.value().get())));
    } catch (IllegalArgumentException malformed) {
      warn("values that are not valid rows are shown as bytes");
      return fields;
    }
  }

  private void printTitles() {
    if (!format.isJson()) {
      print("", TITLES);
    }
  }

  /// @param decoded the table and columns, if the key is that of a row
  private void print(KeyHistory.Change change, JsonObject decoded) {
    boolean isWhole = !change.ts().isAfter(completeThrough);
    if (!isWhole && !listsIncomplete) {
      omitted++;
      return;
    }
    JsonObject row =
        new JsonObject()
            .put("time", LedgerOutputFields.time(change.ts()))
            .put("shard", change.shard().toString())
            .put("block", change.height())
            .put(
                "basis",
                isWhole
                    ? basis(change.shard(), change.height()).name().toLowerCase(Locale.ROOT)
                    : "incomplete")
            .put(
                "user",
                change.users().stream()
                    .map(user -> user.isEmpty() ? "?" : user)
                    .reduce((all, next) -> all + "," + next)
                    .orElse(null))
            .put(
                "transaction",
                change
                    .txn()
                    .map(txn -> federation.isPresent() ? MemberTxnIds.untag(txn) : txn)
                    .map(TxnId::toString)
                    .orElse(null))
            .put("change", change.kind())
            .put(
                "value",
                change
                    .value()
                    .map(value -> LedgerOutputFields.text(value.unsafeBytes()))
                    .orElse(null));
    String json = row.copy().mergeIn(decoded).encode();
    if (decoded.containsKey("columns")) {
      row.put("value", decoded.getValue("columns"));
    }
    print(json, LedgerOutputFields.cells(row));
  }

  private void print(String json, List<String> cells) {
    // In CSV the user comes last, so that the other columns keep their released positions.
    List<String> csv = new ArrayList<>(cells);
    csv.add(csv.remove(TITLES.indexOf("user")));
    format.print(json, List.of(format.isCsv() ? csv : List.of(LAYOUT.line(cells))), spec);
  }
}
