package meridian.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Uses made-up mount tables, in which `@` stands for the test's folder.
class DataVolumeTest {
  private static final String ROOT = "20 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw\n";
  private static final String MOUNTS = "proc/self/mountinfo";

  private Path system;

  @BeforeEach
  void bootWithoutTheVolume(@TempDir Path folder) throws IOException {
    system = folder.toRealPath();
    write("run/systemd/system", "");
    write("proc/1/mountinfo", ROOT);
    write(MOUNTS, ROOT);
    write("etc/fstab", "/dev/sda1 / ext4 defaults\n\n LABEL=data\t@/disk/  ext4 nofail 0 2\n");
  }

  @Test
  void onlyADirectoryWithoutDataOnTheVolumeIsRefused() throws IOException {
    assertRefused("disk/a/b");
    assertFalse(Files.exists(system.resolve("disk")));
    Files.createDirectory(system.resolve("disk"));
    assertRefused("disk");
    start("disk2");
    write("disk/MAP", "");
    start("disk");
  }

  @Test
  void aMountAtOrBelowTheDeclaredPointSuffices() throws IOException {
    for (String mount : List.of("disk rw - ext4", "disk rw - autofs", "disk/a rw - xfs")) {
      write(MOUNTS, ROOT + "21 20 8:2 / @/" + mount + " source rw\n");
      start("disk/a/data");
    }
    assertRefused("disk/b");
  }

  @Test
  void linksAreFollowedEvenIfTheyDangle() throws IOException {
    Files.createSymbolicLink(system.resolve("link"), Path.of("etc/../disk"));
    Files.createSymbolicLink(system.resolve("loop"), Path.of("loop"));
    assertRefused("link");
    assertRefused("link/data");
    start("loop");
    write("etc/fstab", "/dev/sdb @/link ext4");
    assertRefused("disk/data");
    write(MOUNTS, ROOT + "21 20 8:2 / @/disk rw - ext4 /dev/sdb rw\n");
    start("link/data");
  }

  @Test
  void escapesAreDecodedInBothTables() throws IOException {
    write("etc/fstab", "/dev/sdb @/a\\040b\\134 ext4");
    assertRefused("a b\\/data");
    write(MOUNTS, ROOT + "21 20 8:2 / @/a\\040b\\134 rw - ext4 /dev/sdb rw\n");
    start("a b\\/data");
  }

  @Test
  void onlyEntriesThatCanHoldDataCount() throws IOException {
    write("etc/fstab", " #x @/disk ext4\nx @/disk swap\nx @/disk tmpfs\nx none auto\nbroken\n");
    start("disk");
    for (String kind : List.of("none bind", "xfs noauto", "nfs x-systemd.automount")) {
      write("etc/fstab", "/source @/disk " + kind);
      assertRefused("disk");
    }
  }

  @Test
  void containersAreNotChecked() throws IOException {
    for (String mark : List.of(".dockerenv", "run/.containerenv", "run/systemd/container")) {
      write(mark, "");
      start("disk");
      Files.delete(system.resolve(mark));
    }
    write(MOUNTS, ROOT.replace("ext4", "overlay"));
    write("proc/1/mountinfo", ROOT.replace("ext4", "overlay"));
    start("disk");
  }

  @Test
  void chrootsAreNotChecked() throws IOException {
    for (String mount : List.of("0:4 / /proc", "8:1 /jail /", "8:2 / /")) {
      write(MOUNTS, "21 20 " + mount + " rw - ext4 source rw\n");
      start("disk");
    }
  }

  @Test
  void otherSystemsAreNotChecked() throws IOException {
    for (String file : List.of(MOUNTS, "proc/1/mountinfo", "etc/fstab", "run/systemd/system")) {
      Path away = Files.move(system.resolve(file), system.resolve("away"));
      start("disk");
      Files.move(away, system.resolve(file));
    }
  }

  private void assertRefused(String data) {
    String refusal = assertThrows(IOException.class, () -> start(data)).toString();
    assertTrue(refusal.contains("is not mounted"), refusal);
    assertTrue(refusal.contains("/etc/fstab") && refusal.contains("directory elsewhere"), refusal);
  }

  private void start(String data) throws IOException {
    DataVolume.requireMounted(system.resolve(data), new MountTables(system));
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(system.resolve(file).resolve("..").normalize());
    Files.writeString(
        system.resolve(file), text.replace("@", system.toString().replace(" ", "\\040")));
  }
}
