package meridian.backup;

import java.util.Set;
import java.util.stream.Collectors;
import meridian.backup.Manifest.Part;

/// Gives names to new files of a backup; for several threads.
final class FileNames {
  private final Folder folder;
  private final Codec codec;

  /// Those of files that were finished by a run before.
  private final Set<String> taken;

  private int last;

  FileNames(Folder folder, Manifest begun) {
    this.folder = folder;
    this.codec = begun.head().codec();
    this.taken = begun.parts().stream().map(Part::file).collect(Collectors.toSet());
  }

  synchronized String next() {
    String name;
    do {
      last++;
      name = "%06d%s".formatted(last, codec.extension());
    } while (taken.contains(name));
    return folder.storage().exclusiveName(name);
  }
}
