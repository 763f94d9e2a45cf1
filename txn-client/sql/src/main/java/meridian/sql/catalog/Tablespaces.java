package meridian.sql.catalog;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import meridian.sql.catalog.Definition.Tablespace;
import meridian.sql.syntax.SqlError;

/// Looks up and describes the tablespaces of a catalog.
public record Tablespaces(Catalog catalog) {
  public List<Tablespace> all() {
    return catalog.all(Tablespace.class);
  }

  /// The tablespaces that tables may use, except `pg_default`.
  public List<Tablespace> ready() {
    return all().stream().filter(Tablespace::isReady).toList();
  }

  public Optional<Tablespace> find(String name) {
    return catalog.find(Tablespace.class, name);
  }

  /// Returns the number of a tablespace that tables may use.
  public long number(String name) {
    if (name.equalsIgnoreCase(Tablespace.DEFAULT_NAME)) {
      return Placement.DEFAULT_TABLESPACE;
    }
    Tablespace found = find(name).orElseThrow(() -> unknown(name));
    if (!found.isReady()) {
      throw new SqlError(
          "55000",
          "tablespace %s is unfinished: repeat its CREATE or DROP TABLESPACE".formatted(name));
    }
    return found.number();
  }

  public static SqlError unknown(String name) {
    return new SqlError("42704", "tablespace \"" + name + "\" does not exist");
  }

  public String name(long number) {
    return number == Placement.DEFAULT_TABLESPACE
        ? Tablespace.DEFAULT_NAME
        : catalog.definitions().get(number) instanceof Tablespace known
            ? known.name()
            : "number " + number;
  }

  /// Returns the placement of a replicated table whose copies are all complete.
  public Placement.Copies replicated() {
    return Placement.Copies.replicatedIn(ready().stream().map(Tablespace::number).toList());
  }

  /// Returns the placement of a table whose rows may be in any tablespace.
  public Placement.ByColumn byColumn() {
    var homes = new TreeMap<>(Map.of(Tablespace.DEFAULT_NAME, Placement.DEFAULT_TABLESPACE));
    ready().forEach(one -> homes.put(one.name(), one.number()));
    return new Placement.ByColumn(homes);
  }

  /// Says where a table lives.
  public String describe(TableDefinition table) {
    return switch (table.placement()) {
      case Placement.Copies copies ->
          (copies.isReplicated() ? "replicated in " : "")
              + names(copies.complete())
              + (copies.filling().isEmpty() ? "" : "; copying to " + names(copies.filling()));
      case Placement.ByColumn byColumn ->
          "by column " + Placement.ByColumn.column(table).orElseThrow().name();
    };
  }

  private String names(List<Long> numbers) {
    return numbers.stream().map(this::name).collect(Collectors.joining(", "));
  }
}
