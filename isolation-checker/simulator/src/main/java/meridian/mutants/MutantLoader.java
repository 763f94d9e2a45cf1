package meridian.mutants;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.tools.DiagnosticCollector;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/// Reloads Meridian from the class path, with one class replaced by a mutant. Production code needs
/// no hooks: all other classes run unmodified.
public final class MutantLoader extends ClassLoader {
  private static final String OURS = "meridian.";

  /// PostgreSQL's driver is reloaded too: it finds our socket factory by name, through its own
  /// loader.
  private static final String DRIVER = "org.postgresql.";

  /// The history checker's package prefix. The checker depends on no mutated code, so it is not
  /// reloaded.
  private static final String CHECKER = "meridian.checker.";

  private static final JavaCompiler COMPILER =
      Objects.requireNonNull(ToolProvider.getSystemJavaCompiler(), "mutants need a JDK");

  /// Each thread's compiler file manager. It stays open, because scanning the libraries takes
  /// longer than compiling a mutant.
  private static final ThreadLocal<StandardJavaFileManager> CLASS_PATH =
      ThreadLocal.withInitial(() -> COMPILER.getStandardFileManager(null, null, null));

  private final Map<String, byte[]> mutated;

  private MutantLoader(Map<String, byte[]> mutated) {
    super(MutantLoader.class.getClassLoader());
    this.mutated = mutated;
  }

  /// @throws IllegalStateException if the mutant does not compile
  public static MutantLoader of(Mutant mutant) {
    return new MutantLoader(compile(mutant));
  }

  /// Returns a loader that reloads the classes without any mutation.
  static MutantLoader ofNothing() {
    return new MutantLoader(Map.of());
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!(name.startsWith(OURS) || name.startsWith(DRIVER)) || name.startsWith(CHECKER)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> known = findLoadedClass(name);
      return known != null ? known : define(name);
    }
  }

  private Class<?> define(String name) throws ClassNotFoundException {
    byte[] bytes = mutated.get(name);
    if (bytes == null) {
      bytes = original(name);
    }
    return defineClass(name, bytes, 0, bytes.length);
  }

  /// The class file on the class path.
  byte[] original(String name) throws ClassNotFoundException {
    try (var in = getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  /// The class files of the mutated source, by class name.
  static Map<String, byte[]> compile(Mutant mutant) {
    String type = mutant.type();
    String source = MutantBank.mutated(mutant);
    var diagnostics = new DiagnosticCollector<JavaFileObject>();
    var outputs = new Outputs(CLASS_PATH.get());
    List<String> options = List.of("-proc:none", "-nowarn");
    boolean compiled =
        COMPILER
            .getTask(null, outputs, diagnostics, options, null, List.of(new Source(type, source)))
            .call();
    if (!compiled) {
      throw new IllegalStateException(type + ": " + diagnostics.getDiagnostics());
    }
    var classes = new TreeMap<String, byte[]>();
    outputs.compiled.forEach((name, bytes) -> classes.put(name, bytes.toByteArray()));
    return classes;
  }

  private static URI uri(String type, JavaFileObject.Kind kind) {
    try {
      return new URI("mutant", "", "/" + type.replace('.', '/') + kind.extension, null);
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /// A source in memory.
  private static final class Source extends SimpleJavaFileObject {
    private final String text;

    Source(String type, String text) {
      super(uri(type, Kind.SOURCE), Kind.SOURCE);
      this.text = text;
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return text;
    }
  }

  /// Keeps compiled classes in memory.
  private static final class Outputs extends ForwardingJavaFileManager<JavaFileManager> {
    private final Map<String, ByteArrayOutputStream> compiled = new TreeMap<>();

    Outputs(JavaFileManager manager) {
      super(manager);
    }

    @Override
    public JavaFileObject getJavaFileForOutput(
        Location location, String name, JavaFileObject.Kind kind, FileObject sibling) {
      return new SimpleJavaFileObject(uri(name, kind), kind) {
        @Override
        public OutputStream openOutputStream() {
          var bytes = new ByteArrayOutputStream();
          compiled.put(name, bytes);
          return bytes;
        }
      };
    }
  }
}
