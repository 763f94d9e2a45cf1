package meridian.gateway.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.meridian.v1.CommitRequest;
import dev.meridian.v1.RunRequest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.fuzz.Fuzzer;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.http.CallMemoryBudget;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import org.junit.jupiter.api.Test;

class RequestFuzzTest {
  private static final KeyRange RANGE = KeyRange.prefix(Key.utf8("job/"));
  private static final ReadToken SEEN = ReadToken.of(RANGE, List.of());

  @Test
  void aDamagedTokenIsRefusedAndNeverMisread() {
    var hold = new HoldToken(Timestamp.ofMillis(7), 1, 2, List.of(RANGE.start()));
    var page = new PageToken(RANGE, Optional.of(Timestamp.ofMillis(7)));
    Fuzzer.run(
        _ ->
            List.of(
                token(SEEN, SEEN.format(), ReadToken::parse),
                token(hold, hold.format(), HoldToken::parse),
                token(
                    page, page.format(false), text -> PageToken.parse(text, KeyRange.ALL, false))));
  }

  private static Fuzzer.Target token(Object token, String text, Function<String, Object> parser) {
    return new Fuzzer.Target(
        text,
        Value.wrap(Base64.getUrlDecoder().decode(text)),
        bytes -> assertEquals(token, parser.apply(Base64.getUrlEncoder().encodeToString(bytes))),
        CallFailure.class);
  }

  @Test
  void aDamagedRequestIsParsedOrRefused() {
    var commit = CommitRequest.newBuilder().addUnchanged(SEEN.format());
    commit.addConditionsBuilder().setKey("é").setVersion(7);
    commit
        .addPutBuilder()
        .setBinaryValue(ByteString.copyFromUtf8("v"))
        .setTtl("5s")
        .addTupleKeyBuilder()
        .setNumber(-1);
    var run =
        RunRequest.newBuilder()
            .setBinary(true)
            .putArguments("a", "1")
            .putBinaryArguments("b", ByteString.EMPTY);
    List<Fuzzer.Target> targets = new ArrayList<>();
    for (Encoding encoding :
        List.of(new JsonEncoding(), GrpcEncoding.NATIVE, GrpcEncoding.WEB_TEXT)) {
      for (Message request : List.<Message>of(commit.build(), run.build())) {
        byte[] valid = encoding.encode(request).getBytes();
        assertEquals(request, decode(encoding, valid, request));
        targets.add(
            new Fuzzer.Target(
                encoding.toString(),
                Value.wrap(valid),
                bytes -> decode(encoding, bytes, request),
                CallFailure.class));
      }
    }
    Fuzzer.run(_ -> targets);
  }

  private static Message decode(Encoding encoding, byte[] bytes, Message type) {
    Message request = encoding.decode(bytes, type, new CallMemoryBudget(MessageBudget.ofHeap()));
    if (request instanceof CommitRequest commit) {
      var _ = ConditionalCommit.of(commit);
    }
    return request;
  }
}
