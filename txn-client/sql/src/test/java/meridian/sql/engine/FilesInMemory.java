package meridian.sql.engine;

import java.util.ArrayList;
import meridian.sql.engine.spill.TemporaryFiles;

/// Temporary files that are lists in memory.

final class FilesInMemory implements TemporaryFiles {
  int created;
  int open;
  int openMax;

  @Override
  public File create() {
    created++;
    openMax = Math.max(openMax, ++open);
    var blocks = new ArrayList<byte[]>();
    return new File() {
      @Override
      public void append(byte[] block) {
        blocks.add(block.clone());
      }

      @Override
      public byte[] read(int index) {
        return blocks.get(index).clone();
      }

      @Override
      public void close() {
        blocks.clear();
        open--;
      }
    };
  }
}
