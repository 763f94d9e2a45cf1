"""The runtime of the blocking client."""

import os
import select
import socket
import ssl
import sys
import threading
import traceback
import weakref
from collections.abc import Callable, Coroutine
from concurrent.futures import Future
from contextlib import suppress
from typing import Any, TypeVar, cast

from ._limits import Cancellation, Limits
from ._runtime import RECEIVE_BYTES, Connection

T = TypeVar("T")


def complete(work: Coroutine[Any, Any, T]) -> T:
    """Runs a coroutine that waits only through ThreadRuntime."""
    try:
        work.send(None)
    except StopIteration as end:
        return cast(T, end.value)
    raise AssertionError("a blocking call was suspended")


class ThreadRuntime:
    async def connect(
        self, host: str, port: int, tls: ssl.SSLContext | None, limits: Limits
    ) -> Connection:
        connections: list[Connection] = []
        errors: list[Exception] = []
        done = Cancellation()

        def dial() -> None:
            try:
                plain = socket.create_connection((host, port), _timeout(limits))
                plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                ready = tls.wrap_socket(plain, server_hostname=host) if tls else plain
                connections.append(_Socket(ready))
            except Exception as error:
                errors.append(error)
            done.cancel()

        try:
            # Name resolution has no timeout, and cannot be interrupted.
            threading.Thread(target=dial, name="meridian-connect", daemon=True).start()
        except RuntimeError:  # no thread can start in an exit handler
            dial()
        await self.sleep(limits.within(None, done))
        if connections:
            return connections.pop()
        raise errors.pop() if errors else TimeoutError()

    async def sleep(self, limits: Limits) -> None:
        woken = threading.Event()
        with limits.on_cancel(woken.set):
            woken.wait(limits.left())

    def spawn(self, work: Coroutine[Any, Any, None]) -> None:
        threading.Thread(target=complete, args=[work], name="meridian", daemon=True).start()

    def caller(self) -> Callable[[], bool]:
        thread = threading.current_thread()
        if thread is threading.main_thread():
            return lambda: True
        # A pool's thread outlives its job, such as a call of asyncio.to_thread. No public
        # interface reveals that job.
        for frame, _ in traceback.walk_stack(sys._getframe()):
            if frame.f_globals.get("__name__") == "concurrent.futures.thread" and isinstance(
                future := getattr(frame.f_locals.get("self"), "future", None), Future
            ):
                job = weakref.ref(future)  # weak, because the future will hold the result
                break
        else:
            return lambda: thread in threading.enumerate()
        return lambda: (running := job()) is not None and not running.done()


class _Socket:
    def __init__(self, connected: socket.socket) -> None:
        self._socket = connected
        self._process = os.getpid()

    async def send(self, data: bytes, limits: Limits) -> None:
        with limits.on_cancel(self._interrupt):
            self._socket.settimeout(_timeout(limits))
            self._socket.sendall(data)

    async def receive(self, limits: Limits) -> bytes:
        with limits.on_cancel(self._interrupt):
            self._socket.settimeout(_timeout(limits))
            return self._socket.recv(RECEIVE_BYTES)

    def protocol(self) -> str | None:
        if isinstance(self._socket, ssl.SSLSocket):
            return self._socket.selected_alpn_protocol()
        return None

    def is_reusable(self) -> bool:
        # After a fork, a shared connection would deliver another process's responses.
        if self._process != os.getpid():
            return False
        if not hasattr(select, "poll"):  # Windows
            return not select.select([self._socket], [], [], 0)[0]
        poll = select.poll()
        poll.register(self._socket, select.POLLIN)
        return not poll.poll(0)

    def close(self) -> None:
        self._socket.close()

    __del__ = close

    def _interrupt(self) -> None:
        if self._process == os.getpid():
            with suppress(OSError):
                # SSLSocket's own method would discard the TLS state that the reader is using.
                socket.socket.shutdown(self._socket, socket.SHUT_RDWR)


def _timeout(limits: Limits) -> float:
    return max(limits.left(), 0.001)  # 0 would make the socket non-blocking
