/// Reads the encodings that only earlier releases write. It is apart from
/// `meridian.storage.upgrade` because the codecs must not depend on the storage engine.
package meridian.codec.upgrade;
