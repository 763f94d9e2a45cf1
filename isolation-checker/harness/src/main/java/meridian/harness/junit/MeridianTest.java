package meridian.harness.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import meridian.checker.Level;
import meridian.checker.Options;
import org.junit.jupiter.api.extension.ExtendWith;

/// Starts a cluster for a test class and checks the history of each test.
///
/// ```java
/// @MeridianTest
/// class AccountsTest {
///   @Test
///   void transfersDoNotGetInEachOthersWay(Database db) {
///     ...
///   }
/// }
/// ```
///
/// The cluster runs in this process and is shared by the class and its `@Nested` classes. Before
/// each test, faults are repaired and all keys and procedures are removed. Each parameter of type
/// [meridian.client.Database] is a separate connection. A [meridian.harness.cluster.LocalCluster]
/// parameter provides the endpoints and injects faults. Connections that the application opens to
/// these endpoints in this JVM are recorded too.
///
/// A test fails if its history violates the expected level or a node stops unexpectedly. It is
/// aborted if the verdict is unknown, or if a write that the history lacks may explain the
/// violation. If nothing committed, or keys have unrecorded writers, a warning and the report entry
/// `meridian.not-checked` say so.
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(MeridianExtension.class)
public @interface MeridianTest {
  /// The level that each test's history must satisfy.
  Level expect() default Level.STRICT_SERIALIZABLE;

  /// Whether to check each transaction at the level that it requested, instead of `expect`. Use it
  /// for applications that read snapshots or the nearest replica.
  boolean expectAsked() default false;

  /// The number of nodes.
  int nodes() default 3;

  /// Whether to share one cluster among all test classes that set this option and have the same
  /// `nodes`. Use it when connections outlive a class, as in a cached Spring context. Classes that
  /// share a cluster must not run in parallel.
  boolean sharedCluster() default false;

  /// The number of search conflicts after which the checker's verdict is unknown.
  long budget() default Options.DEFAULT_BUDGET;
}
