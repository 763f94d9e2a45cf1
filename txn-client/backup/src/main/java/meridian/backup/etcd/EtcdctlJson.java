package meridian.backup.etcd;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import meridian.backup.BackupException;
import meridian.backup.Row;
import meridian.backup.text.RowParser;
import meridian.backup.text.TextRow;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.Value;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/// Streams the output of `etcdctl get -w json`: whole responses, or their `kvs` as arrays or
/// separate objects. Keys and values are Base64, even with `--hex`.
///
/// Only the end of a response shows whether it is complete, so read all rows once before writing
/// any.
public final class EtcdctlJson implements RowParser {
  /// The number of bytes that [#startsResponse] pushes back.
  public static final int LOOKAHEAD_BYTES = 128;

  /// Each entry is read as a tree from the middle of the stream.
  private static final ObjectMapper JSON =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

  private static final Pattern RESPONSE =
      Pattern.compile("\uFEFF?\\s*\\{\\s*\"header\"\\s*:\\s*\\{\\s*\"cluster_id\"");
  private static final Set<String> RESPONSE_FIELDS = Set.of("header", "kvs", "more", "count");

  private final JsonParser in;
  private long number;

  // These describe the current response, or the entries outside any.
  private long entries;
  private long announced;
  private boolean hasValues;

  public EtcdctlJson(InputStream from) throws IOException {
    in = JSON.createParser(from);
  }

  /// Returns whether a stream begins with a response of etcd, without consuming it.
  public static boolean startsResponse(PushbackInputStream from) throws IOException {
    byte[] head = from.readNBytes(LOOKAHEAD_BYTES);
    from.unread(head);
    return RESPONSE.matcher(new String(head, StandardCharsets.UTF_8)).lookingAt();
  }

  @Override
  public Optional<Parsed> next() throws IOException {
    try {
      for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
        if (token == JsonToken.START_OBJECT) {
          if (in.nextToken() != JsonToken.PROPERTY_NAME) {
            throw notOfGet("an empty object");
          }
          if (!RESPONSE_FIELDS.contains(in.currentName())) {
            return Optional.of(entry(JSON.readTree(in)));
          }
          checkComplete();
          readResponseField();
        } else if (token == JsonToken.PROPERTY_NAME) {
          readResponseField();
        } else if (token == JsonToken.END_OBJECT) {
          checkComplete();
        } else if (token.isScalarValue()) {
          throw notOfGet("a value outside an entry");
        }
      }
      checkComplete();
      return Optional.empty();
    } catch (JacksonIOException unreadable) {
      throw unreadable.getCause();
    } catch (UnexpectedEndOfInputException cut) {
      throw refusal("the input is truncated: it ends before its object is closed");
    } catch (JacksonException malformed) {
      throw refusal("the input is not JSON: " + malformed.getOriginalMessage());
    }
  }

  private void readResponseField() throws IOException {
    String name = in.currentName();
    JsonToken value = in.nextToken();
    if (name.equals("header")) {
      in.skipChildren();
    } else if (name.equals("count") && value.isScalarValue()) {
      announced = in.getValueAsLong();
    } else if (name.equals("more") && value.isBoolean()) {
      if (in.getBooleanValue()) {
        throw refusal("the response is incomplete (\"more\":true): run etcdctl without --limit");
      }
    } else if (!name.equals("kvs") || value != JsonToken.START_ARRAY) {
      throw notOfGet("the field " + name);
    }
  }

  private void checkComplete() {
    if (announced > entries) {
      throw refusal(
          "the response has %d of %d keys: run etcdctl without --count-only and filters, or import only its kvs with --format etcd"
              .formatted(entries, announced));
    }
    // etcdctl omits an empty value, so these two cases look the same.
    if (entries > 0 && !hasValues) {
      throw refusal(
          "no key has a value: run etcdctl without --keys-only, or use --from-etcd if all values are empty");
    }
    entries = 0;
    announced = 0;
    hasValues = false;
  }

  private Parsed entry(JsonNode entry) {
    if (!entry.has("key")) {
      throw notOfGet("an object without a key");
    }
    number++;
    entries++;
    hasValues |= entry.has("value");
    try {
      Key key = Key.wrap(bytes(entry.path("key")));
      Value value = entry.has("value") ? Value.wrap(bytes(entry.path("value"))) : Value.EMPTY;
      if (!entry.path("lease").asString("0").equals("0")) {
        return new Parsed.Bad(
            key + " has a lease, whose remaining time only --from-etcd can import");
      }
      var row = new Row(key, Optional.of(value));
      return ImportScope.complaintAboutOrdinary(row)
          .<Parsed>map(Parsed.Bad::new)
          .orElseGet(() -> new Parsed.Good(TextRow.of(row)));
    } catch (IllegalArgumentException notBase64) {
      return new Parsed.Bad("its key or value is not Base64");
    }
  }

  private static byte[] bytes(JsonNode field) {
    if (!field.isString() || field.asString().length() % 4 != 0) {
      throw new IllegalArgumentException("not padded Base64");
    }
    return Base64.getDecoder().decode(field.asString());
  }

  private static BackupException notOfGet(String what) {
    return refusal("the input has " + what + ": expected the output of `etcdctl get -w json`");
  }

  private static BackupException refusal(String message) {
    return new BackupException(ExitCode.DATA, message);
  }

  /// Returns the position of the last entry, because a response is a single line.
  @Override
  public long number() {
    return number;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
