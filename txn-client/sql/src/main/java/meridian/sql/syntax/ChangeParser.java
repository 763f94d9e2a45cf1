package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Parses INSERT, UPDATE, DELETE and MERGE, after their verbs.
record ChangeParser(Tokens in, QueryParser queries, StatementParser clauses) {
  Statement.Change change(List<Query.Named> with, String verb) {
    if (verb.equals("DELETE")) {
      in.expect("FROM");
    }
    boolean isInsert = verb.startsWith("INSERT");
    boolean isOnly = !isInsert && in.take("ONLY");
    int at = in.offset();
    List<String> name = in.qualifiedName();
    if (!isInsert) {
      in.take("*");
    }
    Optional<String> alias = isInsert || in.is("SET") ? in.after("AS", in::name) : in.alias();
    var target = new From.Table(at, name, new From.Alias(alias), isOnly);
    if (verb.startsWith("MERGE")) {
      if (with.stream().anyMatch(Query.Named::mayRecurse)) {
        throw new SqlError("42601", "WITH RECURSIVE is not supported for MERGE").at(at);
      }
      return returning(with, target, merge());
    }
    Statement.Action action =
        switch (verb) {
          case "UPDATE" ->
              new Statement.Update(
                  clauses.assignments(), queries.tablesAfter("FROM"), clauses.where());
          case "DELETE" -> new Statement.Delete(queries.tablesAfter("USING"), clauses.where());
          default -> insert(false);
        };
    return returning(with, target, action);
  }

  private Statement.Change returning(
      List<Query.Named> with, From.Table target, Statement.Action action) {
    if (!in.take("RETURNING")) {
      return new Statement.Change(with, target, action, List.of(), Statement.RowAliases.NONE);
    }

    Statement.RowAliases aliases =
        in.after("WITH", () -> in.enclosed(this::aliases)).orElse(Statement.RowAliases.NONE);
    return new Statement.Change(with, target, action, queries.items(), aliases);
  }

  private Statement.RowAliases aliases() {
    var names = new TreeMap<String, String>();
    do {
      int at = in.offset();
      String row = in.expectAny("OLD", "NEW");
      in.expect("AS");
      if (names.put(row, in.name()) != null) {
        throw new SqlError("42601", row + " cannot be specified multiple times").at(at);
      }
    } while (in.take(","));

    return new Statement.RowAliases(
        Optional.ofNullable(names.get("OLD")), Optional.ofNullable(names.get("NEW")));
  }

  /// In MERGE it has one row of values, and no ON CONFLICT.
  private Statement.Insert insert(boolean isOfMerge) {
    if (in.take("(", ")")) {
      throw new SqlError("42601", "the list of columns is empty: leave it out").at(in.offset());
    }
    List<Expr> columns = clauses.columns();
    String overriding = in.takeAny("OVERRIDING SYSTEM VALUE", "OVERRIDING USER VALUE");
    Optional<Query> source;
    if (columns.isEmpty() && overriding.isEmpty() && in.take("DEFAULT", "VALUES")) {
      source = Optional.empty();
    } else if (isOfMerge) {
      int at = in.offset();
      in.expect("VALUES");
      List<Expr> row = in.enclosedList(queries.expressions()::expression);
      source = Optional.of(new Query.Values(at, List.of(row)));
    } else {
      source = Optional.of(queries.query());
    }
    return new Statement.Insert(
        columns, overriding, source, isOfMerge ? Optional.empty() : clauses.conflict());
  }

  private Statement.Merge merge() {
    in.expect("USING");
    From source = queries.table();
    in.expect("ON");
    Expr on = queries.expressions().expression();
    var branches = new ArrayList<Statement.When>();
    do {
      Statement.Match match = match();
      Optional<Expr> condition = in.after("AND", queries.expressions()::expression);
      in.expect("THEN");
      branches.add(new Statement.When(match, condition, action(match)));
    } while (in.is("WHEN"));
    return new Statement.Merge(source, on, branches);
  }

  private Statement.Match match() {
    if (in.expectAny("WHEN MATCHED", "WHEN NOT MATCHED").equals("WHEN MATCHED")) {
      return Statement.Match.BOTH;
    }

    return in.takeAny("BY SOURCE", "BY TARGET").equals("BY SOURCE")
        ? Statement.Match.ONLY_TARGET
        : Statement.Match.ONLY_SOURCE;
  }

  private Optional<Statement.Action> action(Statement.Match match) {
    String verb =
        match != Statement.Match.ONLY_SOURCE
            ? in.expectAny("UPDATE", "DELETE", "DO NOTHING")
            : in.expectAny("INSERT", "DO NOTHING");
    return switch (verb) {
      case "UPDATE" ->
          Optional.of(new Statement.Update(clauses.assignments(), List.of(), Optional.empty()));
      case "DELETE" -> Optional.of(new Statement.Delete(List.of(), Optional.empty()));
      case "INSERT" -> Optional.of(insert(true));
      default -> Optional.empty();
    };
  }
}
