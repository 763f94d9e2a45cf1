"""Parses an HTTP/1.1 response without I/O, which the standard library cannot do."""

import math
import re
from collections.abc import Generator, Iterator

HEAD_BYTES_MAX = 65536


class Response:
    """Its parser is a generator, which yields whenever it needs more input."""

    def __init__(self) -> None:
        self.status = 0
        self.is_complete = False
        self.keeps_connection = False
        self._input = bytearray()
        self._body = bytearray()
        self._searched = 0
        self._parser = self._parse()

    def feed(self, data: bytes) -> None:
        """Raises ValueError if the response is malformed."""
        self._input += data
        next(self._parser, None)

    def take_line(self) -> bytes:
        """Returns the body's next complete line, or no bytes."""
        end = self._body.find(b"\n", self._searched) + 1
        self._searched = 0 if end else len(self._body)
        return _take(self._body, end)

    def _parse(self) -> Iterator[None]:
        while self.status < 200:
            first, *lines = (yield from self._until(b"\r\n\r\n")).lower().split(b"\r\n")
            if not (start := re.match(rb"http/1\.[01] (\d{3})", first)):
                raise ValueError("the response is not HTTP/1.1")
            self.status = int(start[1])
        headers = {name: value.strip() for name, _, value in (h.partition(b":") for h in lines)}
        if headers.get(b"transfer-encoding") == b"chunked":
            while size := int((yield from self._until(b"\r\n")).partition(b";")[0], 16):
                yield from self._copy(size)
                yield from self._until(b"\r\n")
            while (yield from self._until(b"\r\n")):
                pass  # a trailer
        else:
            length = headers.get(b"content-length")
            yield from self._copy(int(length) if length else math.inf)
        is_last = first.startswith(b"http/1.0") or b"close" in headers.get(b"connection", b"")
        self.keeps_connection = not is_last and not self._input
        self.is_complete = True

    def _until(self, separator: bytes) -> Generator[None, None, bytes]:
        while (end := self._input.find(separator)) < 0:
            if len(self._input) > HEAD_BYTES_MAX:
                raise ValueError(f"the response has a header of over {HEAD_BYTES_MAX} bytes")
            yield
        return _take(self._input, end + len(separator))[:end]

    def _copy(self, size: float) -> Iterator[None]:
        while size > 0:
            if not self._input:
                yield
            data = _take(self._input, int(min(size, len(self._input))))
            self._body += data
            size -= len(data)


def _take(buffer: bytearray, size: int) -> bytes:
    data = bytes(buffer[:size])
    del buffer[:size]
    return data
