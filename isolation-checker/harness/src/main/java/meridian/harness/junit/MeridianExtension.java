package meridian.harness.junit;

import java.io.IOException;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import meridian.checker.Level;
import meridian.checker.Options;
import meridian.client.Database;
import meridian.harness.cluster.LocalCluster;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/// The JUnit extension that implements [MeridianTest].
final class MeridianExtension implements BeforeEachCallback, AfterEachCallback, ParameterResolver {
  private static final Namespace NAMESPACE = Namespace.create(MeridianExtension.class);

  @Override
  public void beforeEach(ExtensionContext context) throws IOException, InterruptedException {
    SharedTestCluster shared = shared(context);
    shared.cluster().repair();
    var recorded =
        new PerTestRecording(shared, test(context), why -> reportNotChecked(context, why));
    context.getStore(NAMESPACE).put(PerTestRecording.class, recorded);
  }

  /// Publishes a report entry that the test was not checked. Also logs the reason, because build
  /// tools do not show report entries by default.
  private static void reportNotChecked(ExtensionContext context, String why) {
    context.publishReportEntry("meridian.not-checked", why);
    System.getLogger(MeridianTest.class.getName())
        .log(System.Logger.Level.WARNING, test(context) + ": not checked: " + why);
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException, InterruptedException {
    if (context.getStore(NAMESPACE).get(PerTestRecording.class) == null) {
      return; // the setup failed, and JUnit reports why
    }
    boolean hasFailed = context.getExecutionException().isPresent();
    MeridianTest settings = settings(context);
    // With `expectAsked`, no level needs to be listed, because the checker always checks each
    // transaction at the level that it requested.
    var levels =
        settings.expectAsked() ? EnumSet.noneOf(Level.class) : EnumSet.of(settings.expect());
    recorded(context).end(new Options(levels, true, settings.budget()), hasFailed);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    // Constructors get no Database, because they run before there is a test to record.
    return type == LocalCluster.class
        || (type == Database.class && context.getTestMethod().isPresent());
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Database.class
        ? recorded(context).connect()
        : shared(context).cluster();
  }

  private static String test(ExtensionContext context) {
    return context.getRequiredTestClass().getSimpleName()
        + "."
        + context.getRequiredTestMethod().getName();
  }

  private static MeridianTest settings(ExtensionContext context) {
    return AnnotationSupport.findAnnotation(annotated(context).getTestClass(), MeridianTest.class)
        .orElseThrow();
  }

  /// The context of the innermost class that has the annotation.
  private static ExtensionContext annotated(ExtensionContext context) {
    if (context.getTestMethod().isEmpty()
        && AnnotationSupport.isAnnotated(context.getTestClass(), MeridianTest.class)) {
      return context;
    }
    return annotated(
        context
            .getParent()
            .orElseThrow(() -> new IllegalStateException("the class has no @MeridianTest")));
  }

  /// The recording of this test.
  private static PerTestRecording recorded(ExtensionContext context) {
    return Optional.ofNullable(
            context.getStore(NAMESPACE).get(PerTestRecording.class, PerTestRecording.class))
        .orElseThrow(() -> new IllegalStateException("a Database is for test methods only"));
  }

  /// The cluster, which starts on first use and is closed with the context that owns it.
  @SuppressWarnings("deprecation") // The non-deprecated method does not exist in JUnit 5.
  private static SharedTestCluster shared(ExtensionContext context) {
    MeridianTest settings = settings(context);
    ExtensionContext owner = settings.sharedCluster() ? context.getRoot() : annotated(context);
    return Objects.requireNonNull(
        owner
            .getStore(NAMESPACE.append(settings.sharedCluster()))
            .getOrComputeIfAbsent(
                settings.nodes(), SharedTestCluster::start, SharedTestCluster.class));
  }
}
