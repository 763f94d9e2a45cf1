package meridian.sql.routine;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import meridian.sql.catalog.SearchPath;
import meridian.sql.types.Type;
import org.h2.value.Value;

/// Runs the SQL of a program: as statements of the session, or within one that is running.
public interface Host {
  /// The result of a statement.
  ///
  /// @param columns empty unless it returns rows
  /// @param count the number of rows that it has returned or changed
  record Rows(Optional<List<Type.Member>> columns, List<List<Value>> rows, long count) {
    public static Rows of(List<Type.Member> columns, List<List<Value>> rows) {
      return new Rows(Optional.of(columns), rows, rows.size());
    }

    public static Rows counted(long count) {
      return new Rows(Optional.empty(), List.of(), count);
    }
  }

  /// Ends the part of a transaction that an exception block protects.
  interface Savepoint {
    void end(boolean keepsChanges) throws SQLException;
  }

  /// @param sql one statement in PostgreSQL's syntax
  Rows run(String sql, List<Value> parameters) throws SQLException;

  Savepoint savepoint() throws SQLException;

  /// Whether the transaction can go on after an error, as far as this host is concerned.
  boolean survives(SQLException error);

  /// Describes an error of a statement as the client would receive it.
  Report describe(SQLException error);

  void notice(Report notice);

  /// Throws if the statement has been cancelled.
  void checkCancelled() throws SQLException;

  SearchPath searchPath();
}
