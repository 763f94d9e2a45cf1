package meridian.sql.engine.deparse;

/// Says that a text has a form for which PostgreSQL's way of printing is not implemented.
final class Unprintable extends RuntimeException {
  private static final long serialVersionUID = 1;

  Unprintable(String form) {
    super(form, null, false, false);
  }
}
