"""A gateway with a standing answer for each call, since a slow machine causes repeats."""

import json
import socket
import ssl
import threading
import time
import unittest
from collections import defaultdict
from collections.abc import Callable
from contextlib import suppress
from http.server import BaseHTTPRequestHandler
from io import BufferedIOBase
from typing import Any

Json = dict[str, Any]

LEASE = {"lease": "l", "validMillis": "900000", "renewAfterMillis": "10"}
ACQUIRED = {"acquired": True, "token": "7"}
ROW = {"binaryKey": "aw==", "binaryValue": "NQ==", "version": "1"}
FOUND = {"found": [True], "rows": [ROW], "seen": ["seen"], "hold": "h"}


def failure(reason: str, retry: str = "never") -> Json:
    return {"error": {"reason": reason, "message": "scripted", "retry": retry}}


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline, "the condition never held"
        time.sleep(0.002)


class MockGateway:
    """An answer is a message, None for silence, or a function that returns one of these."""

    def __init__(self, test: unittest.TestCase, tls: ssl.SSLContext | None = None) -> None:
        self.answers: Json = {
            "status": {"epoch": "e"},
            "grant": LEASE,
            "keepalive": LEASE,
            "revoke": {},
            "release": {},
        }
        self.requests: dict[str, list[Json]] = defaultdict(list)
        self._streams: list[BufferedIOBase] = []
        self._tls = tls
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()
        test.addCleanup(self.close)

    def close(self) -> None:
        with self._listener, suppress(OSError):
            self._listener.shutdown(socket.SHUT_RDWR)

    def push(self, message: Json) -> None:
        """Continues the responses of all watches."""
        for stream in self._streams.copy():
            with suppress(OSError):
                stream.write(_chunk(message))

    def _accept(self) -> None:
        with suppress(OSError):
            while True:
                threading.Thread(
                    target=self._serve, args=self._listener.accept(), daemon=True
                ).start()

    def _serve(self, connection: Any, address: Any) -> None:
        gateway: Any = self
        with suppress(OSError, ValueError):
            if self._tls:
                connection = self._tls.wrap_socket(connection, server_side=True)
            with connection:
                if not self._tls or connection.selected_alpn_protocol() != "h2":
                    _Handler(connection, address, gateway)


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        gateway: Any = self.server
        call = self.path.removeprefix("/v1/")
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        answer = gateway.answers.get(call)
        gateway.requests[call].append(request)
        if (message := answer(request) if callable(answer) else answer) is not None:
            head = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
            if call == "watch":
                gateway._streams.append(self.wfile)
            self.wfile.write(head + _chunk(message) + (b"" if call == "watch" else b"0\r\n\r\n"))


def _chunk(message: Json) -> bytes:
    line = json.dumps({"session": "s"} | message).encode() + b"\n"
    return b"%x\r\n%s\r\n" % (len(line), line)
