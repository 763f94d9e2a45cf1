package meridian.cli.ledger;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.ledger.audit.RowProof;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.Head;
import meridian.ledger.format.Header;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.Proof;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;

/// Formats the ledger's contents for output.
final class LedgerOutputFields {
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}]");

  private LedgerOutputFields() {}

  static String time(Timestamp ts) {
    return Instant.ofEpochMilli(ts.millis()).toString();
  }

  /// Bytes as text, or in hexadecimal if the text could be misread or could imitate other output.
  static String text(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    boolean isPlain =
        Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))
            && !text.startsWith("0x")
            && text.equals(text.strip())
            && text.codePoints()
                .noneMatch(
                    c -> Character.isISOControl(c) || Character.getType(c) == Character.FORMAT);
    return isPlain ? text : "0x" + HexFormat.of().formatHex(bytes);
  }

  static List<String> cells(JsonObject row) {
    return row.stream()
        .map(field -> field.getValue() == null ? "" : cell(field.getValue()))
        .toList();
  }

  /// Formats a field for a table, and escapes the characters that could imitate other output.
  static String cell(Object field) {
    return INVISIBLE
        .matcher(field.toString())
        .replaceAll(
            match ->
                Matcher.quoteReplacement(
                    match
                        .group()
                        .chars()
                        .mapToObj(unit -> "\\u%04x".formatted(unit))
                        .collect(Collectors.joining())));
  }

  static JsonObject columns(Map<String, Optional<Object>> columns) {
    var json = new JsonObject();
    columns.forEach(
        (name, value) -> json.put(name, value.map(LedgerOutputFields::json).orElse(null)));
    return json;
  }

  private static Object json(Object value) {
    return value instanceof List<?> elements
        ? new JsonArray(
            elements.stream()
                .map(element -> ((Optional<?>) element).map(LedgerOutputFields::json).orElse(null))
                .toList())
        : value;
  }

  /// Formats the claim of a row's proof, given the records of its two parts.
  static JsonObject of(RowProof proof, ChainRecord definition, ChainRecord value) {
    if (!(definition instanceof ChainRecord.Read definitionRead
        && value instanceof ChainRecord.Read rowRead)) {
      throw new InvalidChain("the proof of a row must consist of two reads");
    }
    RowProof.Row row = proof.interpret(definitionRead, rowRead);
    var fields =
        JsonObject.of(
            "table",
            row.table(),
            "key",
            new JsonArray(proof.primaryKey()),
            "exists",
            row.columns().isPresent());
    row.columns().ifPresent(present -> fields.put("columns", columns(present)));
    return fields.put("time", time(rowRead.ts()));
  }

  static JsonObject of(Head head) {
    Header header = head.header();
    return JsonObject.of(
        "shard",
        header.shard().toString(),
        "head",
        header.height(),
        "through",
        time(header.closed()));
  }

  /// Formats the claim of a proof.
  static JsonObject of(Proof proof) {
    return of(ChainRecord.decode(proof.record()), proof.header().shard(), proof.header().height());
  }

  static JsonObject of(ChainRecord record, ShardId shard, long height) {
    JsonObject claim =
        switch (record) {
          case ChainRecord.Committed(var txn, var ts) ->
              outcome(txn, "committed").put("time", time(ts));
          case ChainRecord.Author(var txn, var ts, var user) ->
              outcome(txn, "committed").put("time", time(ts)).put("user", user);
          case ChainRecord.Ran(var txn, var ts, boolean isCompleted) ->
              outcome(txn, isCompleted ? "committed" : "no effect").put("time", time(ts));
          // An abort record proves nothing about other shards: any client can make an uninvolved
          // shard record one for a transaction that committed elsewhere.
          case ChainRecord.Aborted(var txn) ->
              outcome(txn, "no effect in " + shard + "; other shards not proven");
          case ChainRecord.Read(var key, var ts, var value) -> {
            var fields = JsonObject.of("key", text(key.unsafeBytes()), "exists", value.isPresent());
            value.ifPresent(present -> fields.put("value", text(present.unsafeBytes())));
            yield fields.put("time", time(ts));
          }
          case ChainRecord.Written _,
              ChainRecord.Added _,
              ChainRecord.RangeDeleted _,
              ChainRecord.Row _,
              ChainRecord.BaseComplete _,
              ChainRecord.Owns _,
              ChainRecord.SignersChanged _ ->
              throw new InvalidChain(shard, height, "the record is neither an outcome nor a read");
        };
    return claim.put("shard", shard.toString()).put("block", height);
  }

  private static JsonObject outcome(TxnId txn, String outcome) {
    return JsonObject.of("transaction", txn.toString(), "outcome", outcome);
  }
}
