package meridian.sql.engine.session;

import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.copy.CopyFormat;
import meridian.sql.copy.CopyOptions;
import meridian.sql.copy.CopyReader;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.StatementParser;
import org.jspecify.annotations.Nullable;

/// Converts between rows and the data of COPY.
record Copy(CopyOptions options) {
  Copy {
    if (options.encoding().filter(encoding -> encoding != ClientEncoding.UTF8).isPresent()) {
      throw SqlError.unsupported("COPY in another encoding than UTF8", "convert the data");
    }
  }

  /// Returns the query for COPY TO of a table.
  static Request.Data queryOf(From.Table table, List<Expr.Name> columns) {
    List<? extends Expr> values =
        columns.isEmpty() ? List.of(new Expr.Star(table.at(), List.of(), List.of())) : columns;
    var select =
        new Query.Select(
            false,
            List.of(),
            values.stream().map(value -> new Query.Item(value, Optional.empty())).toList(),
            List.of(table),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Map.of(),
            Optional.empty());
    return new Request.Data(
        new StatementParser.Parsed(new Statement.Read(select), Optional.empty(), 0));
  }

  /// Reads all data, because a statement that starts again needs it again. A field is an array of
  /// bytes.
  RowBuffer receive(int columns, CopyReader.Source source, Memory memory, Context context) {
    var reader = new CopyReader(options.format(), columns, source);
    var rows = new RowBuffer(memory.open());
    return SqlError.unchecked(
        () -> {
          if (options.hasHeader()) {
            reader.skipHeader();
          }
          for (var row = reader.next(); row.isPresent(); row = reader.next()) {
            context.checkCanceled();
            rows.add(row.get().stream().map(field -> field.orElse(null)).toArray());
          }
          return rows;
        });
  }

  Batches parsed(Batches received, List<Scalar.Column> columns, Context context) {
    return max ->
        received.next(max).stream().map(fields -> parsed(fields, columns, context)).toList();
  }

  private @Nullable Object[] parsed(
      @Nullable Object[] fields, List<Scalar.Column> columns, Context context) {
    if (fields.length != columns.size()) {
      throw SqlState.SERIALIZATION_FAILURE.error(
          "another session has just changed the table: try again");
    }
    @Nullable Object[] row = new Object[fields.length];
    for (int i = 0; i < row.length; i++) {
      Type<Object> type = columns.get(i).type().erased();
      int modifier = columns.get(i).modifier();
      if (!(fields[i] instanceof byte[] bytes)) {
        type.check(null, context);
      } else if (options.format().isBinary()) {
        Object value = type.fromBinary(bytes, context);
        row[i] = modifier == NO_MODIFIER ? value : type.fit(value, modifier, false);
      } else {
        row[i] = type.parse(TEXT.fromBinary(bytes, context), modifier, context);
      }
    }
    return row;
  }

  /// Writes some columns of a result, and returns the number of its rows.
  long send(
      StatementResult result, List<Integer> positions, Consumer<byte[]> out, Context context) {
    CopyFormat format = options.format();
    List<Field> fields = result.fields().orElseThrow();
    out.accept(format.header());
    if (options.hasHeader()) {
      out.accept(
          format.row(
              positions.stream()
                  .map(i -> Optional.of(fields.get(i).name().getBytes(StandardCharsets.UTF_8)))
                  .toList()));
    }
    long[] count = {0};
    result
        .rows()
        .forEach(
            row -> {
              count[0]++;
              out.accept(
                  format.row(
                      positions.stream()
                          .map(
                              i ->
                                  Optional.ofNullable(row[i])
                                      .map(value -> encoded(value, fields.get(i), context)))
                          .toList()));
            });
    out.accept(format.trailer());
    return count[0];
  }

  private byte[] encoded(Object value, Field field, Context context) {
    Type<Object> type = field.type().erased();
    return options.format().isBinary()
        ? type.toBinary(value, context)
        : type.format(value, context).getBytes(StandardCharsets.UTF_8);
  }
}
