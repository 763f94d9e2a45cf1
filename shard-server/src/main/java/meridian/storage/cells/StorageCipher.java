package meridian.storage.cells;

/// Encrypts what a data directory stores. Thread-safe.
public interface StorageCipher {
  /// The cipher of a directory without encryption, which returns its arguments.
  StorageCipher NONE =
      new StorageCipher() {
        @Override
        public byte[] encrypt(byte[] plain) {
          return plain;
        }

        @Override
        public byte[] decrypt(byte[] stored) {
          return stored;
        }
      };

  /// Thrown if bytes were encrypted with another key, or were changed.
  final class Undecryptable extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    public Undecryptable() {
      super("a record was encrypted with another key, or has been changed");
    }
  }

  byte[] encrypt(byte[] plain);

  /// @throws Undecryptable if [#encrypt] did not produce these bytes
  byte[] decrypt(byte[] stored);
}
