package meridian.client;

import java.util.List;
import meridian.program.Procedure;
import meridian.program.Signature;
import meridian.txn.Session;
import meridian.txn.StoredProcedures;
import meridian.wire.ProcedureCodec;

/// The procedures that a cluster keeps: programs with a name and parameters, which
/// [Database#call(String, java.util.Map)] runs.
///
/// ```java
/// db.procedures().create(Procedure.parse("visit(page text) { add page 1 }"));
/// db.call("visit", Map.of("page", Value.utf8("home")));
/// ```
///
/// Who creates another one under a name that is taken creates its next version. The versions before
/// stay as they are, until they are removed, and their numbers are never used again. All clients
/// call the new one within two seconds. Every method throws a [MeridianException] if it cannot do
/// what it is for.
public final class Procedures {
  private static final int NEWEST = 0;
  private static final int ALL = 0;

  private final Driver driver;
  private final StoredProcedures stored;
  private final long timeoutMicros;

  Procedures(Driver driver, long timeoutMicros) {
    this.driver = driver;
    this.stored = driver.tell(Session::procedures);
    this.timeoutMicros = timeoutMicros;
  }

  /// Has a procedure kept. Nothing changes if the newest under its name does the same already, so
  /// that an application may do this whenever it starts.
  ///
  /// @return the same with its version
  public Procedure create(Procedure procedure) {
    ProcedureCodec.complaint(procedure)
        .ifPresent(
            what -> {
              throw new PermanentException(what.reason(), what.message());
            });
    return driver.await(true, done -> stored.create(procedure, timeoutMicros, done));
  }

  /// The newest under a name.
  public Procedure find(String name) {
    return ask(name, NEWEST);
  }

  public Procedure find(String name, int version) {
    return ask(name, checked(version));
  }

  private Procedure ask(String name, int version) {
    return driver.await(done -> stored.find(name, version, timeoutMicros, done));
  }

  private static int checked(int version) {
    if (version < 1) {
      throw new PermanentException("versions begin with 1, unlike " + version);
    }
    return version;
  }

  /// All versions of all, by name.
  public List<Signature> list() {
    return driver.await(done -> stored.list(timeoutMicros, done));
  }

  /// Takes all versions away.
  ///
  /// @return what is gone
  public List<Signature> remove(String name) {
    return take(name, ALL);
  }

  /// Takes one version away; if that is the newest, the one before it is the newest then.
  public List<Signature> remove(String name, int version) {
    return take(name, checked(version));
  }

  private List<Signature> take(String name, int version) {
    return driver.await(true, done -> stored.remove(name, version, timeoutMicros, done));
  }
}
