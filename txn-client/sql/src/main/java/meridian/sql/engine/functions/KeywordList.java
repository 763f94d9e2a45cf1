package meridian.sql.engine.functions;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.CharType.CHAR;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.RecordValue;

/// The result of `pg_get_keywords`, from which drivers learn which names need quotes.
final class KeywordList {
  static final RecordType ROW =
      RecordType.of(
          List.of(
              new Field("word", TEXT),
              new Field("catcode", CHAR),
              new Field("barelabel", BOOL),
              new Field("catdesc", TEXT),
              new Field("baredesc", TEXT)));

  private KeywordList() {}

  static List<RecordValue> read() {
    var rows = new TreeMap<String, RecordValue>();
    for (String entry : ResourceFiles.entries(KeywordList.class, "keywords.txt")) {
      List<String> words = List.of(entry.split("\\s+"));
      words.stream()
          .skip(2)
          .forEach(word -> rows.put(word, row(word, words.getFirst(), words.get(1).equals("t"))));
    }
    return List.copyOf(rows.values());
  }

  private static RecordValue row(String word, String code, boolean isBareLabel) {
    String category =
        switch (code) {
          case "R" -> "reserved";
          case "T" -> "reserved (can be function or type name)";
          case "C" -> "unreserved (cannot be function or type name)";
          default -> "unreserved";
        };
    return new RecordValue(
        ROW.fields().orElseThrow(),
        Arrays.asList(
            word, code, isBareLabel, category, isBareLabel ? "can be bare label" : "requires AS"));
  }
}
