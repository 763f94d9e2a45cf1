package meridian.backup.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.backup.Row;
import meridian.backup.Stores;
import meridian.backup.csv.CsvOptions;
import meridian.backup.text.ImportRun;
import meridian.backup.text.TextFormat;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.Value;
import org.junit.jupiter.api.Test;

class EtcdctlJsonTest {
  private static final String HEAD = "{'header':{'cluster_id':14841639068965178418,'revision':3},";
  private static final String FULL =
      "{'key':'YQ==','create_revision':2,'mod_revision':2,'version':1,'value':'/wA='}";
  private static final String EMPTY =
      "{'key':'Yg==','create_revision':3,'mod_revision':3,'version':1}";

  private static InputStream stream(String json) {
    return new ByteArrayInputStream(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }

  private static List<Row> rows(String json) throws IOException {
    List<Row> rows = new ArrayList<>();
    new ImportRun(new EtcdctlJson(stream(json)), false, new PrintWriter(Writer.nullWriter()))
        .run("", rows::add);
    return rows;
  }

  private static void assertRefused(String reason, String json) {
    String message = assertThrows(BackupException.class, () -> rows(json)).getMessage();
    assertTrue(message.contains(reason), message);
  }

  @Test
  void decodesResponsesArraysAndSeparateEntries() throws IOException {
    var expected =
        List.of(
            new Row(Key.utf8("b"), Optional.of(Value.EMPTY)),
            new Row(Key.utf8("a"), Optional.of(Value.of(new byte[] {-1, 0}))));
    String array = "[" + EMPTY + ",\n" + FULL + "]";
    assertEquals(expected, rows(HEAD + "'kvs':" + array + ",'count':2}"));
    assertEquals(expected, rows(array));
    assertEquals(expected, rows(EMPTY + "\n" + FULL));
    assertEquals(List.of(), rows("{'header':{'cluster_id':'cdf818194e3a8c32'}}"));
  }

  @Test
  void refusesWhatItCannotImportFaithfully() {
    assertRefused("--limit", HEAD + "'kvs':[" + FULL + "],'more':true,'count':2}");
    assertRefused("--keys-only", FULL + HEAD + "'kvs':[" + EMPTY + "],'count':1}");
    assertRefused("--keys-only", EMPTY);
    assertRefused("--count-only", HEAD + "'count':2}");
    assertRefused("truncated: it ends before", HEAD + "'kvs':[" + FULL);
    assertRefused("prev_kvs", HEAD + "'prev_kvs':[" + FULL + "]}");
    assertRefused("without a key", "{'Header':{},'Events':[]}");
    assertRefused("a has a lease", "{'key':'YQ==','value':'YQ==','lease':7587}");
    assertRefused("not Base64", "{'key':'bob','value':'50'}");
    assertRefused("reserves", "{'key':'/2xlYXNlL3g=','value':'YQ=='}");
  }

  @Test
  void entriesAreNotMistakenForText() {
    Stores.assertExit(
        ExitCode.DATA, () -> TextFormat.JSONL.parser(stream(FULL), CsvOptions.NONE).next());
  }
}
