package meridian.history;

import java.util.List;
import java.util.Optional;
import meridian.model.Timestamp;

/// A transaction operation in an isolation checker's model. It applies either to a register, which
/// is read and written as a whole, or to a list, which is appended to and read as a whole. Values
/// are strings; those that represent integers are written as JSON numbers.
public sealed interface Op {
  String key();

  /// A read of a register. The value is empty if the register was absent.
  ///
  /// @param version the commit timestamp of the value, if reported to the reader. It identifies
  ///   which write was read when an application writes the same value repeatedly
  record Read(String key, Optional<String> value, Optional<Timestamp> version) implements Op {
    public Read(String key, Optional<String> value) {
      this(key, value, Optional.empty());
    }
  }

  /// A write to a register. The value is empty for a deletion.
  record Write(String key, Optional<String> value) implements Op {}

  /// A read of a list, with its elements oldest first.
  record ReadList(String key, List<String> values) implements Op {
    public ReadList {
      values = List.copyOf(values);
    }
  }

  /// An append of one element to a list.
  record Append(String key, String value) implements Op {}

  /// Returns whether this operation modifies data.
  default boolean isUpdate() {
    return switch (this) {
      case Read read -> false;
      case ReadList read -> false;
      case Write write -> true;
      case Append append -> true;
    };
  }
}
