package meridian.sql.engine.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.tree.Trigger;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.SqlError;

/// Supplies objects against which texts can be bound, but which have no rows and no code.
public enum Signatures implements Provider {
  INSTANCE;

  @Override
  public Table table(TableDescription description) {
    return new Shape(description);
  }

  @Override
  public Overload function(Definition.Routine function, BoundCatalog catalog) {
    FunctionSource source = function.source();
    Body.SetReturning<?> ofSet =
        _ -> {
          throw refusal(function.signature());
        };
    var columns = new ArrayList<Field>();
    for (FunctionSource.Parameter one : source.outputs()) {
      String name = one.name().isEmpty() ? "column" + (columns.size() + 1) : one.name();
      columns.add(new Field(name, catalog.typeOfText(one.type())));
    }
    Body.General<?> body =
        _ -> {
          throw refusal(function.signature());
        };
    return new Overload(
        Overload.Kind.FUNCTION,
        catalog.names().of(function).name(),
        source.types().stream().<Type<?>>map(catalog::typeOfText).toList(),
        columns.size() > 1
            ? RecordType.of(columns)
            : catalog.typeOfText(source.resultTypes().getFirst()),
        Overload.Volatility.valueOf(source.volatility().name()),
        source.isStrict(),
        source.isVariadic(),
        Stream.concat(
                source.inputs().stream(),
                source.outputs().stream()
                    .filter(one -> columns.size() == 1 && !one.name().isEmpty()))
            .map(FunctionSource.Parameter::name)
            .toList(),
        source.defaults(),
        source.returnsSet() ? ofSet : body);
  }

  @Override
  public Trigger.Body trigger(
      Definition.Trigger trigger, TableDescription table, BoundCatalog catalog) {
    return (_, _, _, _) -> {
      throw refusal(trigger.name());
    };
  }

  private static SqlError refusal(String object) {
    return SqlError.unsupported("using " + object + " here", "only its definition is known");
  }

  private record Shape(TableDescription description) implements Table {
    @Override
    public String schema() {
      return description.schema();
    }

    @Override
    public RecordType rowType() {
      return description.rowType();
    }

    @Override
    public boolean isNotNull(int column) {
      return !description.columns().get(column).stored().isNullable();
    }

    @Override
    public List<Index> indexes() {
      List<Integer> key =
          description
              .definition()
              .immediatePrimaryKey()
              .map(ConstraintDefinition.Unique::places)
              .orElse(List.of());
      return List.of(new Index(description.name(), description.positions(key), !key.isEmpty()));
    }

    @Override
    public double rowCount() {
      return 0;
    }

    @Override
    public Batches read(
        Index index,
        List<Range> ranges,
        boolean isReversed,
        List<Integer> columns,
        Context context) {
      throw refusal(description.name());
    }
  }
}
