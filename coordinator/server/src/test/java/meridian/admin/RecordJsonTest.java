package meridian.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordJsonTest {
  public record Inner(String name, int count) {}

  public record Outer(
      long size,
      @JsonProperty("admin-of") List<String> adminOf,
      boolean isLed,
      Inner inner,
      Optional<Inner> maybe,
      SortedMap<String, Long> lag,
      Optional<JsonObject> free) {
    public boolean isDerived() {
      return true;
    }
  }

  private static Outer read(String text) {
    return RecordJson.read(Outer.class, new JsonObject(text));
  }

  @Test
  void writesTheComponentsInTheirOrderAndReadsThemBack() {
    String text =
        """
        {"size":5,"admin-of":["a"],"isLed":true,"inner":{"name":"n","count":1},\
        "maybe":{"name":"","count":2},"lag":{"n1":3},"free":{"z":[{"y":null}],"a":1}}\
        """;
    assertEquals(text, RecordJson.write(read(text)).encode());
    assertEquals(new JsonObject(text).encodePrettily(), RecordJson.pretty(read(text)));
  }

  @Test
  void aMissingFieldIsEmptyAndAnUnknownOneIsIgnored() {
    assertEquals(
        """
        {"size":0,"admin-of":[],"isLed":false,"inner":{"name":"","count":0},"lag":{}}\
        """,
        RecordJson.write(read("{\"later\":1,\"inner\":null,\"maybe\":null}")).encode());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"size":1.5}                    | size has the wrong type: expected long
          {"size":"1"}                    | size has the wrong type: expected long
          {"size":""}                     | size has the wrong type: expected long
          {"isLed":1}                     | isLed has the wrong type: expected boolean
          {"inner":{"name":123456}}       | name has the wrong type: expected string
          {"admin-of":[true]}             | admin-of has the wrong type: expected string
          {"admin-of":"a"}                | admin-of has the wrong type: expected array
          {"admin-of":[null]}             | admin-of has an invalid value
          {"inner":{"count":12345678901}} | count has an invalid value
          """)
  void aValueOfAnotherTypeIsRefusedWithoutQuotingIt(String text, String message) {
    assertEquals(
        message, assertThrows(IllegalArgumentException.class, () -> read(text)).getMessage());
  }
}
