package meridian.server.console;

import java.io.IOException;
import java.util.List;

/// The buttons with which `meridian dev` lets a user break its cluster. Servers have none.

@FunctionalInterface
public interface FaultControls {
  FaultControls NONE = List::of;

  /// What a button does. It may block.
  interface Action {
    /// @param login the user's credentials as a URI has them, `user:secret@`; empty without any
    void run(String login) throws IOException;
  }

  /// One button.
  ///
  /// @param label the button's text, which is unique among all buttons
  record Control(String group, String label, Action action) {}

  /// The controls that apply to the current state of the cluster.
  List<Control> current();
}
