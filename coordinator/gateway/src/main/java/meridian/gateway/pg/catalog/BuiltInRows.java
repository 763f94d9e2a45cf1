package meridian.gateway.pg.catalog;

import java.util.List;

/// The rows that every database has: those of `rows.txt`, the keywords, and the system relations.
final class BuiltInRows {
  private static final RowCollector ROWS = new RowCollector();

  static {
    Resources.entries("rows.txt").forEach(BuiltInRows::addListed);
    List.copyOf(ROWS.of("pg_type")).stream()
        .filter(type -> type.number("typarray") != 0)
        .forEach(ROWS::arrayType);
    SystemRelation.all().stream()
        .filter(one -> !one.name().endsWith("()"))
        .forEach(BuiltInRows::addRelation);
    Resources.entries("keywords.txt").stream()
        .map(entry -> entry.split("\\s+"))
        .forEach(BuiltInRows::addKeywords);
  }

  private BuiltInRows() {}

  static RowCollector copy() {
    return ROWS.copy();
  }

  private static void addListed(String entry) {
    List<String[]> lines = entry.lines().map(line -> line.strip().split("\\|")).toList();
    String[] heading = lines.getFirst();
    for (String[] line : lines.subList(1, lines.size())) {
      Row row = ROWS.add(heading[0]);
      for (int i = 0; i < line.length; i++) {
        SystemRelation.Attribute column =
            row.relation().columns().get(row.relation().position(heading[i + 1]));
        row.set(
            column.name(),
            switch (column.type().kind()) {
              case REGPROC -> line[i].equals("-") ? 0 : ROWS.function(line[i]);
              case ARRAY -> line[i].split(" ");
              default -> line[i];
            });
      }
    }
  }

  private static void addRelation(SystemRelation relation) {
    String[] name = relation.name().split("\\.", -1);
    long schema =
        name.length == 1
            ? RowCollector.PG_CATALOG
            : ROWS.find("pg_namespace", "nspname", name[0]).oid();
    Row row =
        ROWS.relation(
            relation.oid(),
            schema,
            name[name.length - 1],
            relation.isView() ? "v" : "r",
            relation.declaredColumns().size());
    for (SystemRelation.Attribute column : relation.declaredColumns()) {
      ROWS.attribute(
          row,
          relation.position(column.name()) + 1,
          column.name(),
          ROWS.find("pg_type", "typname", column.typeName()),
          -1);
    }
  }

  private static void addKeywords(String[] entry) {
    String category =
        switch (entry[0]) {
          case "R" -> "reserved";
          case "T" -> "reserved (can be function or type name)";
          case "C" -> "unreserved (cannot be function or type name)";
          default -> "unreserved";
        };
    for (int i = 2; i < entry.length; i++) {
      ROWS.add("pg_get_keywords()")
          .set("word", entry[i])
          .set("catcode", entry[0])
          .set("catdesc", category)
          .set("barelabel", entry[1])
          .set("baredesc", entry[1].equals("t") ? "can be bare label" : "requires AS");
    }
  }
}
