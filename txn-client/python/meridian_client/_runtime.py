"""What differs between threads and asyncio.

The client's logic is written once, as coroutines that wait only through a Runtime. With threads,
these methods block instead of suspending, so a coroutine completes without an event loop.
"""

import ssl
from collections.abc import Callable, Coroutine
from typing import Any, Protocol

from ._limits import Limits

RECEIVE_BYTES = 65536


class Connection(Protocol):
    """A byte stream, which closes when it is abandoned. Failures and limits raise OSError."""

    async def send(self, data: bytes, limits: Limits) -> None: ...

    async def receive(self, limits: Limits) -> bytes:
        """Returns no bytes at the end. A timeout loses no data."""

    def protocol(self) -> str | None:
        """Returns the application protocol that TLS has negotiated."""

    def is_reusable(self) -> bool: ...

    def close(self) -> None: ...


class Runtime(Protocol):
    async def connect(
        self, host: str, port: int, tls: ssl.SSLContext | None, limits: Limits
    ) -> Connection: ...

    async def sleep(self, limits: Limits) -> None: ...

    def spawn(self, work: Coroutine[Any, Any, None]) -> None:
        """Runs the work in the background."""

    def caller(self) -> Callable[[], bool]:
        """Returns a test of whether the calling thread or task is still running."""
