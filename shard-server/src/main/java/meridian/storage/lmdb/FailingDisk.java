package meridian.storage.lmdb;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;

/// Reads a file as if its disk were failing. What cannot be read is asked for again for a while:
/// only what the disk goes on refusing counts as lost. A path to it that was down for a moment, or
/// a want of memory, says nothing about what is stored.
final class FailingDisk {
  private static final int TRIES = 5;
  private static final long PAUSE_MILLIS = 2_000;

  /// Reads a file from a position on, as a channel does.
  interface Source {
    int read(ByteBuffer into, long at) throws IOException;
  }

  /// What passes between one try and the next.
  interface Pause {
    Pause USUAL = () -> Thread.sleep(PAUSE_MILLIS);

    void pass() throws InterruptedException;
  }

  /// Something is not there any more, or not what it was: trying again will not help.
  static final class Damaged extends IOException {
    private static final long serialVersionUID = 1;

    Damaged(String fault) {
      super(fault);
    }
  }

  private final Source source;
  private final Pause pause;

  FailingDisk(Source source, Pause pause) {
    this.source = source;
    this.pause = pause;
  }

  /// Fills the rest of a buffer.
  ///
  /// @throws Damaged if the file ends before, or the disk keeps refusing
  void read(ByteBuffer into, long at) throws IOException {
    long from = at - into.position();
    for (int tries = 1; into.hasRemaining(); ) {
      try {
        if (source.read(into, from + into.position()) < 0) {
          throw new Damaged("it ends at " + (from + into.position()) + " bytes");
        }
      } catch (Damaged | ClosedChannelException over) {
        throw over;
      } catch (IOException refused) {
        if (tries++ == TRIES) {
          throw new Damaged(
              "byte "
                  + (from + into.position())
                  + " cannot be read ("
                  + refused.getMessage()
                  + ")");
        }
        pass();
      }
    }
  }

  private void pass() throws InterruptedIOException {
    try {
      pause.pass();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted between two read attempts");
    }
  }
}
