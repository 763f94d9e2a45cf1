package meridian.sql.protocol;

/// The rest of the answer to a message, which is sent in steps of bounded size.
interface Task {
  Task DONE = () -> Progress.DONE;

  enum Progress {
    MORE,
    /// It needs a message that the client has not sent yet.
    WAITING,
    DONE
  }

  Progress advance();
}
