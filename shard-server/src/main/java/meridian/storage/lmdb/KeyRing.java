package meridian.storage.lmdb;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import meridian.storage.cells.StorageCipher;

/// The data keys that a directory has had, newest first. Only the newest encrypts. None is ever
/// dropped, so no record becomes unreadable, however long it escapes rewriting.
record KeyRing(List<StorageCipher> ciphers) implements StorageCipher {
  /// @param secrets the keys, one after the other
  static KeyRing of(byte[] secrets) {
    int size = AesGcmCipher.KEY_BYTES;
    return new KeyRing(
        IntStream.range(0, secrets.length / size)
            .<StorageCipher>mapToObj(
                i -> new AesGcmCipher(Arrays.copyOfRange(secrets, i * size, (i + 1) * size)))
            .toList());
  }

  @Override
  public byte[] encrypt(byte[] plain) {
    return ciphers.getFirst().encrypt(plain);
  }

  @Override
  public byte[] decrypt(byte[] stored) {
    for (StorageCipher cipher : ciphers) {
      try {
        return cipher.decrypt(stored);
      } catch (Undecryptable _) {
        // An older key may fit.
      }
    }
    throw new Undecryptable();
  }

  boolean hasRetiredKeys() {
    return ciphers.size() > 1;
  }

  /// Whether intact bytes were encrypted with another key than the newest.
  boolean isOutdated(byte[] stored) {
    try {
      var _ = ciphers.getFirst().decrypt(stored);
      return false;
    } catch (Undecryptable _) {
      return true;
    }
  }
}
