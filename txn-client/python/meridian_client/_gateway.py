"""HTTP connections to one gateway."""

import ipaddress
import json
import ssl
import time
from collections import deque
from contextlib import suppress
from urllib.parse import urlsplit

from ._data import Json
from ._http import Response
from ._limits import Limits
from ._runtime import Connection, Runtime

IDLE_CONNECTIONS_MAX = 16
IDLE_SECONDS_MAX = 60
FINISH_SECONDS = 1


class AttemptFailed(Exception):
    """One attempt failed. The fields are those of the gateway's Failure message."""

    def __init__(self, fields: Json) -> None:
        super().__init__(fields["message"])
        self.fields = fields
        self.reason: str = fields["reason"]
        self.resend: bool = fields.get("retry") == "resend"
        self.aborted: bool = fields.get("outcome") == "aborted"
        self.epoch: str = fields.get("epoch", "")


class Gateway:
    """A gateway's address and idle connections."""

    def __init__(
        self,
        runtime: Runtime,
        address: str,
        tls: ssl.SSLContext | None,
        insecure: bool,
        headers: dict[str, str],
    ) -> None:
        if "@" in address:
            raise ValueError("an address cannot contain credentials: pass user and password")
        url = urlsplit(address if "://" in address else "//" + address)
        extra = url.path.strip("/") or url.query or url.fragment
        if url.scheme not in ("", "http", "https") or not url.hostname or not url.port or extra:
            raise ValueError(f"expected a gateway as [https://]HOST:PORT, not {address!r}")
        may_be_plain = tls is None and (insecure or _is_loopback(url.hostname))
        if url.scheme == "http" and not may_be_plain:
            raise ValueError(f"{address} is not encrypted: use https, or insecure without tls")
        is_plain = may_be_plain and url.scheme != "https"
        self._tls = None if is_plain else tls or ssl.create_default_context()
        self._authority = url.netloc
        self._runtime = runtime
        self._host, self._port = url.hostname, url.port
        host = self._host.encode("idna").decode()
        headers = headers | {"Host": url.netloc if url.netloc.isascii() else f"{host}:{url.port}"}
        self._headers = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
        self._idle: deque[tuple[Connection, float]] = deque()

    def __str__(self) -> str:
        return self._authority

    async def send(self, call: str, body: Json, limits: Limits) -> "Exchange":
        """Makes one attempt, and reads the first message."""
        body = body.copy()
        lines: list[bytes] = body.pop("lines", [])
        content = json.dumps(body, ensure_ascii=False, separators=(",", ":")).encode()
        size = len(content) + sum(map(len, lines))
        kind = "x-ndjson" if lines else "json"
        framing = f"Content-Type: application/{kind}\r\nContent-Length: {size}\r\n"
        head = f"POST /v1/{call} HTTP/1.1\r\n{self._headers}{framing}\r\n"
        connection = self._take_idle() or await self._connect(limits)
        exchange = Exchange(self, connection)
        try:
            await connection.send(head.encode() + content, limits)
            for line in lines:
                await connection.send(line, limits)
            exchange.first = await exchange.read(limits)
        except AttemptFailed as failure:
            if failure.__cause__:
                exchange.close()
            else:  # the gateway has answered
                await exchange.finish(limits)
            raise
        except OSError as error:
            exchange.close()
            raise self.failure("OUTCOME_UNKNOWN", error) from error
        except BaseException:
            exchange.close()
            raise
        return exchange

    def failure(self, reason: str, cause: Exception) -> AttemptFailed:
        message = f"{self}: {str(cause) or 'no response in time'}"
        return AttemptFailed({"reason": reason, "message": message, "retry": "resend"})

    def keep(self, connection: Connection) -> None:
        if len(self._idle) < IDLE_CONNECTIONS_MAX:
            self._idle.append((connection, time.monotonic()))
        else:
            connection.close()

    def close(self) -> None:
        with suppress(IndexError):
            while True:
                self._idle.pop()[0].close()

    def _take_idle(self) -> Connection | None:
        with suppress(IndexError):
            while True:
                connection, since = self._idle.pop()
                if time.monotonic() - since < IDLE_SECONDS_MAX and connection.is_reusable():
                    return connection
                connection.close()
        return None

    async def _connect(self, limits: Limits) -> Connection:
        try:
            while True:
                connection = await self._runtime.connect(self._host, self._port, self._tls, limits)
                if not self._tls or connection.protocol() in (None, "http/1.1"):
                    return connection
                # The caller's context offers HTTP/2, and Python cannot copy a context.
                connection.close()
                self._tls.set_alpn_protocols(["http/1.1"])
        except OSError as error:
            untrusted = isinstance(error, ssl.SSLCertVerificationError)
            raise self.failure("UNTRUSTED" if untrusted else "UNAVAILABLE", error) from error


class Exchange:
    """A request, and its response of one JSON message per line."""

    first: Json

    def __init__(self, gateway: Gateway, connection: Connection) -> None:
        self.gateway = gateway
        self.sent_at = time.monotonic()
        self._connection = connection
        self._response = Response()

    async def read(self, limits: Limits) -> Json:
        """Returns the next message. After a timeout, it can be called again."""
        try:
            while not (line := self._response.take_line()) and not self._response.is_complete:
                await self._receive(limits)
            message = json.loads(line) if line.endswith(b"}\n") else {}
            match message:
                case {"error": {"reason": str(), "message": str()}}:
                    raise AttemptFailed(message["error"])
            if self._response.status != 200 or not ("session" in message or "token" in message):
                raise ValueError(f"incomplete or foreign response (HTTP {self._response.status})")
            return dict(message)
        except (OSError, ValueError) as error:
            raise self.gateway.failure("OUTCOME_UNKNOWN", error) from error

    async def finish(self, limits: Limits) -> None:
        """Keeps the connection for another request, after the last message."""
        limits = limits.within(FINISH_SECONDS)
        with suppress(OSError, ValueError):  # a failure only costs the connection
            while not self._response.is_complete:
                await self._receive(limits)
        if self._response.keeps_connection:
            self.gateway.keep(self._connection)
        else:
            self.close()

    def close(self) -> None:
        self._connection.close()

    async def _receive(self, limits: Limits) -> None:
        if not (data := await self._connection.receive(limits)):
            raise ConnectionError("the connection was closed")
        self._response.feed(data)


def _is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"
