package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

/// Parses the columns and constraints of CREATE TABLE, and the action of ALTER TABLE.
record TableParser(Tokens in, ExpressionParser expressions, UtilityBuilder out) {
  private static final Set<String> CONSTRAINTS =
      Token.words("PRIMARY UNIQUE CHECK CONSTRAINT FOREIGN");
  private static final Set<String> COLUMN_ACTIONS =
      Token.words("SET DROP RESTART SELECTIVITY NOT NULL ADD");

  /// @return the position before the closing parenthesis
  int elements() {
    in.expect("(");
    while (!in.is(")")) {
      element();
      if (!in.take(",")) {
        break;
      }
    }
    int end = out.position();
    in.expect(")");
    return end;
  }

  private void element() {
    in.refuse("LIKE", "use CREATE TABLE ... AS SELECT");
    if (in.peek().isAny(CONSTRAINTS) || in.is("EXCLUDE", "USING")) {
      clauses(Optional.empty());
      return;
    }
    String name = out.column();
    if (in.isName() && !in.is("GENERATED")) {
      type(name, true);
    }
    clauses(Optional.of(name));
  }

  private void type(String column, boolean isNew) {
    int start = in.index();
    out.add(
        () -> {
          TypeName type = TypeName.parse(in);
          // A dump gives the options of a SERIAL's sequence as those of an identity.
          if (in.textSince(start).matches("pg_catalog.*serial.?") && in.is("GENERATED")) {
            type = TypeName.of(type.name().replace("serial", "int"));
          }
          return new Statement.ColumnType(column, type, in.textSince(start), isNew);
        });
  }

  void alter() {
    UnsupportedFeatures.checkTableClause(in);
    if (!out.commonAction(SchemaAction.ObjectKind.TABLE)) {
      action();
    }
    refuseFurtherActions();
  }

  private void action() {
    if (in.is("SET", "TABLESPACE")) {
      throw PlacementParser.alone().at(in.offset());
    }
    in.refuse("ALTER CONSTRAINT", "drop it, and add it again");
    in.refuse("ENABLE REPLICA", "there is no logical replication");
    in.refuse("ENABLE ALWAYS", "write ENABLE TRIGGER");
    switch (in.takeAny(
        "ADD",
        "ALTER",
        "DROP",
        "RENAME",
        "VALIDATE CONSTRAINT",
        "ENABLE TRIGGER",
        "DISABLE TRIGGER")) {
      case "ADD" -> add();
      case "ALTER" -> {
        in.take("COLUMN");
        in.take("IF", "EXISTS");
        alterColumn(out.column());
      }
      case "DROP" -> drop();
      case "RENAME" -> rename();
      case "VALIDATE CONSTRAINT" -> own(new SchemaAction.Validate(in.name()));
      case "ENABLE TRIGGER", "DISABLE TRIGGER" -> {
        if (in.isJdbc() && in.peek(-2).is("DISABLE") && in.is("ALL")) {
          out.warn("DISABLE TRIGGER has no effect: foreign keys are still checked");
        }
        boolean isEnabled = in.peek(-2).is("ENABLE");
        own(
            new RoutineAction.EnableTrigger(
                in.takeAny("ALL", "USER").isEmpty() ? Optional.of(in.name()) : Optional.empty(),
                isEnabled));
      }
      default -> tuning();
    }
  }

  private void refuseFurtherActions() {
    for (; !in.isAtEnd() && (out.isForH2() || in.is(",")); in.skip()) {
      if (in.is(",", "SET", "TABLESPACE")) {
        throw PlacementParser.alone().at(in.offset());
      }
      if (in.is(",") && (!out.isForH2() || in.peek(1).isAny(Set.of("ADD", "DROP", "ALTER")))) {
        throw SqlError.unsupported(
                "this combination of actions in ALTER TABLE", "write one statement for each")
            .at(in.offset());
      }
    }
  }

  private void own(SchemaAction action) {
    out.withoutH2();
    out.act(action);
  }

  /// Reads an action that only tunes PostgreSQL's storage or statistics, and returns whether one
  /// came next.
  private boolean tuning() {
    if (in.is("SET", "(") || in.is("RESET", "(")) {
      in.next();
      out.storageParameters();
    } else if (!in.takeAny("SET STATISTICS", "SET STORAGE", "CLUSTER ON").isEmpty()) {
      in.take("-");
      in.next();
    } else if (in.takeAny("SET LOGGED", "SET UNLOGGED").isEmpty()) {
      return false;
    }
    out.withoutH2();
    return true;
  }

  private void add() {
    int start = in.is("CONSTRAINT") ? 2 : 0;
    int using = start + (in.peek(start).is("PRIMARY") ? 2 : 1);
    if (in.peek(using).is("USING") && in.peek(using + 1).is("INDEX")) {
      Optional<String> name = in.after("CONSTRAINT", in::name);
      boolean isPrimary =
          in.expectAny("PRIMARY KEY USING INDEX", "UNIQUE USING INDEX").startsWith("PRIMARY");
      String index = in.name();
      own(new SchemaAction.KeyFromIndex(name.orElse(index), isPrimary, index));
      return;
    }
    in.take("COLUMN");
    in.take("IF", "NOT", "EXISTS");
    if (in.is("(")) {
      elements();
    } else {
      element();
    }
  }

  private void drop() {
    if (in.take("CONSTRAINT")) {
      in.take("IF", "EXISTS");
      out.name(Statement.Role.CONSTRAINT);
      return;
    }
    in.take("COLUMN");
    boolean ifExists = in.take("IF", "EXISTS");
    if (in.isName()) {
      String name = out.column();
      out.act(new SchemaAction.DropColumn(name, ifExists, in.is("CASCADE")));
      out.omitAny("CASCADE", "RESTRICT");
    }
  }

  private void rename() {
    if (in.take("CONSTRAINT")) {
      out.name(Statement.Role.CONSTRAINT);
      in.expect("TO");
      out.name(Statement.Role.NEW_CONSTRAINT);
    } else {
      out.replace(() -> in.take("COLUMN"), "COLUMN");
      renameColumn(out.column());
    }
  }

  private void renameColumn(String from) {
    in.expect("TO");
    out.act(new SchemaAction.RenameColumn(from, out.column()));
  }

  private void alterColumn(String name) {
    if ((in.is("SET", "DEFAULT") || in.is("DROP", "DEFAULT")) && !in.peek(2).is("ON")) {
      out.act(new SchemaAction.ChangeDefault(name));
    }
    if (in.take("RENAME")) {
      renameColumn(name);
    } else if (in.take("ADD", "GENERATED")) {
      boolean isAlways = isAlways();
      in.expect("AS", "IDENTITY");
      IdentityOptions options = identityOptions(name);
      own(new SchemaAction.AddIdentity(name, isAlways, options.sql));
      options.naming.ifPresent(out::act);
    } else if (!in.isJdbc() && in.take("SET", "GENERATED")) {
      own(new SchemaAction.SetIdentity(name, isAlways()));
    } else if (in.take("DROP", "IDENTITY")) {
      own(new SchemaAction.DropIdentity(name, in.take("IF", "EXISTS")));
    } else if (!in.is("SET", "DEFAULT", "ON")
        && !in.takeAny("SET DEFAULT", "SET ON UPDATE").isEmpty()) {
      stored(Optional.of(name));
    } else if (!tuning()
        && (!in.takeAny("TYPE", "SET DATA TYPE").isEmpty() || !in.peek().isAny(COLUMN_ACTIONS))) {
      type(name, false);
      clauses(Optional.of(name));
    }
  }

  private boolean isAlways() {
    return in.expectAny("ALWAYS", "BY DEFAULT").equals("ALWAYS");
  }

  /// The options of an identity column: those that H2 has, and SEQUENCE NAME.
  private record IdentityOptions(String sql, Optional<SchemaAction> naming) {}

  private IdentityOptions identityOptions(String column) {
    var sql = new StringJoiner(" ");
    Optional<SchemaAction> naming = Optional.empty();
    if (in.take("(")) {
      while (!in.take(")")) {
        if (in.take("SEQUENCE", "NAME")) {
          naming = Optional.of(new SchemaAction.NameSequence(column, in.qualifiedName()));
        } else {
          int start = in.index();
          in.skip();
          sql.add(in.textSince(start));
        }
      }
    }
    return new IdentityOptions(sql.toString(), naming);
  }

  /// Reads the clauses of a column or a constraint. A column's value moves before its constraints,
  /// as H2 requires.
  private void clauses(Optional<String> column) {
    int firstConstraint = -1;
    int latest = in.index(); // where the last constraint begins
    List<String> keys = column.stream().toList();
    while (!in.isAtEnd() && !in.is(",") && !in.is(")")) {
      latest = in.peek().isAny(CONSTRAINTS) || in.is("REFERENCES") ? in.index() : latest;
      if (firstConstraint < 0 && (in.peek().isAny(CONSTRAINTS) || in.is("REFERENCES"))) {
        firstConstraint = out.position();
      }
      if (out.omitAny("USING INDEX TABLESPACE")) {
        List<String> columns = keys;
        out.omit(() -> out.act(new SchemaAction.PlaceIndex(in.name(), columns)));
      } else if (in.take("USING")) {
        out.add(() -> new Statement.Evaluated(expressions.expression(), column));
      } else if (in.is("DEFAULT")
          || in.is("GENERATED", "ALWAYS")
          || in.is("GENERATED", "BY")
          || in.is("AS")) {
        int start = out.position();
        columnValue(column.orElseThrow(in::unexpected));
        if (firstConstraint >= 0) {
          out.moveBack(start, firstConstraint);
        }
      } else if (firstConstraint < 0 && in.take("ON", "UPDATE")) {
        stored(column);
      } else if (in.peek(1).is("(") && !in.takeAny("KEY", "UNIQUE", "DISTINCT").isEmpty()) {
        keys = out.columns();
      } else if (ConstraintTiming.isNext(in)) {
        timing(latest, keys);
      } else if (!constraint() && !clauseWithoutEffect() && !in.take("SET", "DEFAULT")) {
        in.skip();
      }
    }
  }

  /// Reads the timing of the constraint that begins at a token.
  private void timing(int constraint, List<String> columns) {
    int at = in.index();
    in.seek(constraint);
    Optional<List<String>> parent = in.after("REFERENCES", in::qualifiedName);
    in.seek(at);
    out.omit(
        () -> {
          ConstraintTiming timing = ConstraintTiming.parse(in);
          if (timing.isDeferrable() && parent.isPresent()) {
            out.act(new SchemaAction.Defer(columns, parent.get(), timing));
          } else if (timing.isDeferrable() && in.isJdbc()) {
            throw SqlError.unsupported("DEFERRABLE here", "use it with a foreign key");
          } else if (timing.isDeferrable()) {
            out.warn("DEFERRABLE has no effect: every statement checks the constraint");
          }
        });
  }

  /// Reads a part of a constraint that has names or expressions, and returns whether one came next.
  private boolean constraint() {
    in.refuse("MATCH FULL", UnsupportedFeatures.MANUAL);
    in.refuse("EXCLUDE USING", UnsupportedFeatures.MANUAL);
    if (in.take("CHECK")) {
      stored(Optional.empty());
    } else if (in.take("CONSTRAINT")) {
      in.take("IF", "NOT", "EXISTS");
      out.name(Statement.Role.NEW_CONSTRAINT);
    } else if (!in.peek(1).is("(") && in.take("REFERENCES")) {
      out.act(
          new SchemaAction.Reference(
              out.name(Statement.Role.RELATION), in.is("(") ? out.columns() : List.of()));
    } else {
      return false;
    }
    return true;
  }

  private boolean clauseWithoutEffect() {
    if (out.omitAny("COLLATE")) {
      out.omit(expressions::collation);
    } else if (in.peek(1).is("(") && out.omitAny("WITH")) {
      out.omit(out::storageParameters);
    } else if (in.peek(1).is("(") && out.omitAny("INCLUDE")) {
      out.omit(in::names);
    } else {
      return out.omitAny("MATCH SIMPLE", "NOT VALID", "NO INHERIT");
    }
    return true;
  }

  private void columnValue(String column) {
    String clause =
        in.expectAny(
            "DEFAULT ON NULL",
            "DEFAULT",
            "GENERATED ALWAYS AS IDENTITY",
            "GENERATED BY DEFAULT AS IDENTITY",
            "GENERATED ALWAYS AS",
            "AS");
    if (clause.endsWith("IDENTITY")) {
      out.add(
          () -> {
            IdentityOptions options = identityOptions(column);
            options.naming.ifPresent(out::act);
            return new Statement.Words(options.sql.isEmpty() ? "" : "(" + options.sql + ")");
          });
    } else if (!clause.endsWith("NULL")) {
      out.add(
          () ->
              new Statement.Stored(
                  expressions.expression(), Optional.of(column), clause.endsWith("AS")));
      out.omitAny("STORED", "VIRTUAL");
    }
  }

  private void stored(Optional<String> column) {
    out.add(() -> new Statement.Stored(expressions.expression(), column, false));
  }
}
