package meridian.mutants;

import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import net.bytebuddy.agent.ByteBuddyAgent;

/// A private copy of the store's classes, in which one mutant at a time replaces method bodies.
/// Loading and warming up a new copy takes several times as long as most tests.
final class ReusableStore {
  private static final Instrumentation JVM = ByteBuddyAgent.install();

  private final MutantLoader loader = MutantLoader.ofNothing();

  /// The failure of a test without a mutant, if it fails.
  Optional<String> run(String test) {
    return MutantHunt.test(loader, test);
  }

  /// Whether the mutant's test fails in this copy. Also false if the mutant cannot take effect in
  /// loaded classes, so only [MutantHunt#byTest] proves that it survives.
  boolean catches(Mutant mutant) {
    Map<String, byte[]> mutated = MutantLoader.compile(mutant);
    Map<String, byte[]> original = new TreeMap<>();
    try {
      for (String name : mutated.keySet()) {
        original.put(name, loader.original(name));
        // Static initializers do not run again, and they hold the tables of enum switches.
        if (!initializer(original.get(name)).equals(initializer(mutated.get(name)))) {
          return false;
        }
      }
      redefine(mutated);
    } catch (ClassNotFoundException | UnsupportedOperationException changesMoreThanBodies) {
      return false;
    }
    try {
      return run(mutant.test().orElseThrow()).isPresent();
    } finally {
      redefine(original);
    }
  }

  private void redefine(Map<String, byte[]> classes) {
    try {
      List<ClassDefinition> definitions = new ArrayList<>();
      for (Map.Entry<String, byte[]> type : classes.entrySet()) {
        definitions.add(new ClassDefinition(loader.loadClass(type.getKey()), type.getValue()));
      }
      JVM.redefineClasses(definitions.toArray(ClassDefinition[]::new));
    } catch (ClassNotFoundException | UnmodifiableClassException e) {
      throw new IllegalStateException(e);
    }
  }

  private static List<String> initializer(byte[] type) {
    return ClassFile.of().parse(type).methods().stream()
        .filter(method -> method.methodName().equalsString("<clinit>"))
        .flatMap(method -> method.code().stream())
        .flatMap(CodeModel::elementStream)
        .filter(Instruction.class::isInstance)
        .map(Object::toString)
        .toList();
  }
}
