package meridian.sql.h2;

import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import meridian.sql.bind.Translation;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.StatementText;
import meridian.sql.types.Type;
import org.h2.command.CommandInterface;
import org.h2.value.Value;

/// The properties of a statement that determine how a session runs it.
///
/// @param text the user's statement
/// @param control present if the kind is `CONTROL`
/// @param translation its translation for H2
/// @param writes how the rows that it changes are written
/// @param isOneRequest whether a query probably needs only one store request, whose result is
///   consistent without commit validation
/// @param isKeyedWrite see [KeyedWrite]
/// @param commandType H2's kind of statement, from [CommandInterface]
/// @param readsCatalog whether it relies on definitions that no per-table version check covers
/// @param definitions H2's schema modification ID when the statement was planned
public record ClassifiedStatement(
    StatementText text,
    Optional<Control> control,
    Translation translation,
    EngineOperators.Installed operators,
    WriteStrategy writes,
    Kind kind,
    boolean isOneRequest,
    boolean isKeyedWrite,
    int commandType,
    boolean readsCatalog,
    long definitions) {

  /// Kinds of statements.
  public enum Kind {
    QUERY,
    CHANGE,
    DEFINITION,
    /// Changes how the connection behaves, and nothing else.
    SETTING,
    /// Executed by the session instead of H2.
    CONTROL
  }

  static ClassifiedStatement of(StatementText text, Control control) {
    return new ClassifiedStatement(
        text,
        Optional.of(control),
        Translation.plain(text.sql()),
        EngineOperators.Installed.NONE,
        WriteStrategy.DIRECT,
        Kind.CONTROL,
        false,
        false,
        CommandInterface.UNKNOWN,
        false,
        -1);
  }

  /// Whether the parameters have the types that the plan assumes. NULL fits any type.
  public boolean fits(IntFunction<Value> parameters) {
    for (Map.Entry<Integer, Type> assumed : translation.assumed().entrySet()) {
      Value value = parameters.apply(assumed.getKey());
      if (value.getValueType() != Value.NULL
          && !H2Types.ofParameter(value).equals(assumed.getValue())) {
        return false;
      }
    }
    return true;
  }

  public String sql() {
    return text.sql();
  }

  /// Returns the statement as translated for H2.
  public String h2Sql() {
    return translation.text().sql();
  }

  /// Returns the argument of AS OF SYSTEM TIME, or empty if the statement reads current data.
  public Optional<String> asOf() {
    return translation.asOf();
  }

  /// Returns whether this is an EXPLAIN.
  public boolean explains() {
    return kind == Kind.QUERY && text.verb().equals("EXPLAIN");
  }

  /// Whether it may have FOR UPDATE, which a query that streams from a snapshot would ignore.
  public boolean mayLockRows() {
    return translation.locksRows();
  }

  /// Whether it is a CREATE TABLE.
  public boolean createsTable() {
    return commandType == CommandInterface.CREATE_TABLE;
  }

  /// Whether it may copy a table.
  boolean alters() {
    return commandType == CommandInterface.ALTER_TABLE_ADD_COLUMN
        || commandType == CommandInterface.ALTER_TABLE_DROP_COLUMN
        || commandType == CommandInterface.ALTER_TABLE_ALTER_COLUMN_CHANGE_TYPE;
  }

  /// Whether it renames a table, view or column. The session may not know the table yet, and then
  /// has no statement for H2.
  boolean renames() {
    return hasAction(SchemaAction.Rename.class)
        || commandType == CommandInterface.ALTER_TABLE_ALTER_COLUMN_RENAME;
  }

  public boolean createsIndex() {
    return commandType == CommandInterface.CREATE_INDEX;
  }

  /// Whether the statement is a DROP with CASCADE, which also drops dependent views.
  boolean dropsWithViews() {
    if (translation.actions().stream()
        .anyMatch(
            action ->
                (action instanceof SchemaAction.DropRelations relations && relations.cascades())
                    || (action instanceof SchemaAction.DropAuxiliary other && other.cascades()))) {
      return true;
    }
    return kind == Kind.DEFINITION && h2Sql().matches("(?is)DROP\\s+(TABLE|VIEW)\\b.*\\sCASCADE");
  }

  /// Whether the statement is an ALTER TABLE without CASCADE, which may drop a column but not the
  /// foreign keys that reference it.
  boolean keepsForeignKeys() {
    return alters()
        && translation.actions().stream()
            .noneMatch(action -> action instanceof SchemaAction.DropColumn drop && drop.cascades());
  }

  /// Returns whether this is an ALTER TABLE that converts values with USING.
  boolean converts() {
    return alters()
        && Lexer.verbatim(h2Sql()).remaining().stream().anyMatch(one -> one.is("USING"));
  }

  public boolean hasAction(Class<? extends SchemaAction> action) {
    return !translation.actions().isEmpty()
        && translation.actions().stream().anyMatch(action::isInstance);
  }

  /// Whether it calls a function that locks or notifies, which cannot run on a snapshot.
  public boolean hasEffects() {
    return mayLockRows() && h2Sql().contains(EffectFunctions.ALIAS + "(");
  }
}
