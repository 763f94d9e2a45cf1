package meridian.sql.engine.upgrade.former;

/// Parses a whole text.
public final class FormerParser {
  private FormerParser() {}

  public static Query query(String text) {
    var in = new FormerTokens(text);
    Query query = new QueryParser(in).query();
    in.expectEnd();
    return query;
  }
}
