"""The parts that need no gateway."""

import unittest

from meridian_client._http import Response
from meridian_client._selector import Selector


class SelectorTest(unittest.TestCase):
    def test_each_relapse_doubles_the_probes_until_the_gateway_is_stable(self) -> None:
        selector = Selector(2)
        for now, probes in (0, 3), (1, 6), (2, 12), (3, 24), (4, 48), (5, 48), (70, 3):
            selector.failed(0, now)
            for _ in range(probes):
                self.assertEqual(1, selector.current)
                selector.proved(0, now)
            self.assertEqual(0, selector.current)

    def test_probes_must_be_consecutive_and_are_spaced(self) -> None:
        selector = Selector(2)
        self.assertFalse(selector.take_probes(0))
        for event in [selector.failed, selector.proved, selector.proved] * 3:
            event(0, 0)
            self.assertEqual(1, selector.current)
        self.assertEqual([1, 0, 1], [len(selector.take_probes(now)) for now in range(3)])


class ResponseTest(unittest.TestCase):
    def test_every_framing_survives_every_packet_size(self) -> None:
        for rest, is_reusable in (
            (b"Content-Length: 5\r\n\r\nab\nc\n", True),
            (b"Content-Length: 5\r\nConnection: close\r\n\r\nab\nc\n", False),
            (b"Transfer-encoding: chunked\r\n\r\n1;x\r\na\r\n4\r\nb\nc\n\r\n0\r\nA:\r\n\r\n", True),
            (b"\r\nab\nc\n", False),
        ):
            data = b"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n" + rest
            for size in range(1, len(data) + 1):
                response, lines = Response(), list[bytes]()
                for start in range(0, len(data), size):
                    response.feed(data[start : start + size])
                    lines += iter(response.take_line, b"")
                self.assertEqual(
                    ([b"ab\n", b"c\n"], is_reusable), (lines, response.keeps_connection)
                )

    def test_other_protocols_are_refused(self) -> None:
        for data in b"SSH-2.0\r\n\r\n", b"x" * 70_000:
            self.assertRaises(ValueError, Response().feed, data)
