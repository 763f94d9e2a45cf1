package meridian.storage.lmdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Base64;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The recorded data directories of releases are too small to have compressed tables, so this test
/// keeps a block that an earlier release compressed.
class ZstdCodecTest {
  /// As release 0.5.0 stored it, with Zstandard 1.5.7.
  private static final String STORED =
      """
      AgAADr8otS/9YL8NRRAAtuBCE6CpcrHWDVuouv7YuyIiUgIEMHBDADoAPQDDi1AKmqdujpQbWY8iYszAj4jB0dNq
      y89obTLMEEOKJ366C4ZGSaaXaZz3fHXYSQIGAIMChMPBgWDAEKCAsJBQUHAInDCExBTBx8fRNobRRUdhsCHmlsfi
      Ir+/9cPrO3XJ8Mv4F0vD4y2yy6FsZBvMoURM3GJOWdE6qjX0D57IYvOnGbzO2GntPqIlGUKkPNqlSTLIIBpkkEEG
      0SCDZJBBHZmYuyOOtzk1Y5iPSEQY0l3qRSniZJcYhAEC7HTE4Pjtx3oRft/0MVwfUyyFL/dvS+uRFs2yLZ2oo4wy
      qk6wlpWjGioajkJp8D8p0aTOEW5sgVGocVR+/w5BhyKy6RGc8Omzb0G/49IRn9H7DV+9673QyecB1v/putStSRg1
      oKXlHdq7rKm82+trX3KeWk7DJEzCQTSa4eB0qkhLSxfEHFaipVHvVqZh41kaMz3TLkNoiQ/y55aojsIXM+LP0+TL
      8Tx7JGFpJka+kl0TStcp7pi3kbTTBKK21M+G1T+3h72+wpaalt6gSnIvvvEOmDt8Y1FpIa9dvxL9otGfQpI4a/OW
      11ocVSXAtADSPR4jAGyEjqeSgcRK2/uXnMt96v7VwyvEFLfoRg152idqSs7jyQIwTexLOOOqUg4H06hItSrPWOO6
      tLliwgFRFQ==
      """;

  @Test
  void aBlockThatAnEarlierReleaseCompressedReadsTheSame() {
    String written =
        IntStream.range(0, 170)
            .mapToObj(i -> "account/" + i + "=balance " + i * i % 97 + ";")
            .collect(Collectors.joining());
    var codec = new ZstdCodec();
    try {
      assertEquals(
          written, new String(codec.decode(Base64.getMimeDecoder().decode(STORED)), UTF_8));
    } finally {
      codec.close();
    }
  }
}
