package meridian.directory;

/// Why a cluster cannot be changed as somebody wants, and what to do instead; nothing has changed.
public final class Refused extends Exception {
  private static final long serialVersionUID = 1;

  public Refused(String why) {
    super(why);
  }
}
