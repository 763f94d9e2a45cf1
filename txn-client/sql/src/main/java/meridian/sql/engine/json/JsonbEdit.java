package meridian.sql.engine.json;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.engine.json.Json.Kind;
import meridian.sql.engine.json.Json.Member;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.SqlState;
import org.jspecify.annotations.Nullable;

/// A change at the end of a path in a `jsonb` value, and the other functions that return changed
/// copies. If an earlier step of the path does not exist, nothing changes.
public enum JsonbEdit {
  DELETE,
  REPLACE,
  REPLACE_OR_ADD,
  INSERT_BEFORE,
  INSERT_AFTER;

  /// @param value the new value, which [#DELETE] ignores
  public Jsonb apply(Jsonb target, List<@Nullable String> path, Jsonb value) {
    requireContainer(target);
    return path.isEmpty() || (target.values().isEmpty() && !adds())
        ? target
        : apply(target, path, 0, value);
  }

  private boolean adds() {
    return this != DELETE && this != REPLACE;
  }

  private boolean inserts() {
    return this == INSERT_BEFORE || this == INSERT_AFTER;
  }

  private Jsonb apply(Jsonb target, List<@Nullable String> path, int level, Jsonb value) {
    String step = path.get(level);
    if (step == null) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error("path element at position %d is null", level + 1);
    }
    boolean isLast = level == path.size() - 1;
    if (target.kind() == Kind.OBJECT) {
      Jsonb old = target.get(step);
      if (isLast) {
        return inObject(target, step, old != null, value);
      }
      return old == null ? target : with(target, step, apply(old, path, level + 1, value));
    }
    if (target.kind() != Kind.ARRAY) {
      return target;
    }
    int index = index(step, level);
    var elements = new ArrayList<>(target.values());
    int position = index < 0 ? elements.size() + index : index;
    if (position < 0 || position >= elements.size()) {
      if (isLast && adds()) {
        elements.add(position < 0 ? 0 : elements.size(), value);
      }
    } else if (!isLast) {
      elements.set(position, apply(elements.get(position), path, level + 1, value));
    } else if (inserts()) {
      elements.add(this == INSERT_AFTER ? position + 1 : position, value);
    } else if (this == DELETE) {
      elements.remove(position);
    } else {
      elements.set(position, value);
    }
    return Jsonb.array(elements);
  }

  private static int index(String step, int level) {
    return Json.index(step)
        .orElseThrow(
            () ->
                SqlState.INVALID_TEXT_REPRESENTATION.error(
                    "path element at position %d is not an integer: \"%s\"", level + 1, step));
  }

  /// Assigns to subscripts. Unlike the other changes, it creates the missing steps of the path, and
  /// pads arrays with nulls.
  public static Jsonb assign(Jsonb target, List<String> path, Jsonb value) {
    return assign(target, path, 0, value);
  }

  /// @param target absent if the path has left the document
  private static Jsonb assign(@Nullable Jsonb target, List<String> path, int level, Jsonb value) {
    if (level == path.size()) {
      return value;
    }
    String step = path.get(level);
    if (target == null ? Json.index(step).isEmpty() : target.kind() == Kind.OBJECT) {
      Jsonb object = target == null ? Jsonb.object(List.of()) : target;
      return with(object, step, assign(object.get(step), path, level + 1, value));
    }
    if (target != null) {
      requireContainer(target);
    }
    var elements = new ArrayList<Jsonb>(target == null ? List.of() : target.values());
    int index = index(step, level);
    int position = index >= 0 ? index : target == null ? 0 : elements.size() + index;
    if (position < 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "path element at position %d is out of range: %d", level + 1, index);
    }
    Jsonb old = position < elements.size() ? elements.get(position) : null;
    int missing = Math.max(0, ArrayValue.checkSize(position + 1L) - elements.size());
    elements.addAll(Collections.nCopies(missing, Jsonb.NULL));
    elements.set(position, assign(old, path, level + 1, value));
    return Jsonb.array(elements);
  }

  private Jsonb inObject(Jsonb object, String key, boolean exists, Jsonb value) {
    if (exists && inserts()) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("cannot replace existing key: use jsonb_set");
    }
    if (this == DELETE) {
      return without(object, List.of(key));
    }
    return exists || adds() ? with(object, key, value) : object;
  }

  private static Jsonb with(Jsonb object, String key, Jsonb value) {
    List<Member<Jsonb>> members = object.members();
    members.add(new Member<>(key, value));
    return Jsonb.object(members);
  }

  /// Implements `||`, which merges two objects, and otherwise joins arrays or single values.
  public static Jsonb concat(Jsonb left, Jsonb right) {
    if (left.kind() == Kind.OBJECT && right.kind() == Kind.OBJECT) {
      return Jsonb.object(
          Stream.concat(left.members().stream(), right.members().stream()).toList());
    }
    return Jsonb.array(
        Stream.of(left, right)
            .flatMap(side -> side.kind() == Kind.ARRAY ? side.values().stream() : Stream.of(side))
            .toList());
  }

  /// Removes keys from an object, or strings from an array.
  public static Jsonb without(Jsonb target, List<String> keys) {
    requireContainer(target);
    Set<String> removed = Set.copyOf(keys);
    return target.kind() == Kind.OBJECT
        ? Jsonb.object(
            target.members().stream().filter(member -> !removed.contains(member.key())).toList())
        : Jsonb.array(
            target.values().stream()
                .filter(
                    element ->
                        !(element instanceof Jsonb.Text text && removed.contains(text.content)))
                .toList());
  }

  public static Jsonb without(Jsonb target, int index) {
    if (target.kind() == Kind.OBJECT) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("cannot delete from object using integer index");
    }
    return DELETE.apply(target, List.<@Nullable String>of(Integer.toString(index)), Jsonb.NULL);
  }

  /// Removes the members whose value is `null`, at all levels.
  public static Jsonb withoutNulls(Jsonb value) {
    if (value.kind().isScalar()) {
      return value;
    }
    var elements = new ArrayList<Jsonb>();
    var members = new ArrayList<Member<Jsonb>>();
    for (int i = 0; i < value.values().size(); i++) {
      Jsonb part = withoutNulls(value.values().get(i));
      if (value.kind() == Kind.ARRAY) {
        elements.add(part);
      } else if (part.kind() != Kind.NULL) {
        members.add(new Member<>(value.keys().get(i), part));
      }
    }
    return value.kind() == Kind.ARRAY ? Jsonb.array(elements) : Jsonb.object(members);
  }

  private static void requireContainer(Jsonb target) {
    if (target.kind().isScalar()) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("cannot change a path in a scalar");
    }
  }
}
