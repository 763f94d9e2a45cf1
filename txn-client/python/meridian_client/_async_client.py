"""The calls of a client, as coroutines."""

import math
import os
import ssl
from base64 import b64encode
from collections.abc import Awaitable, Callable, Sequence
from typing import Self, TypeVar, overload

from . import _reader
from ._data import (
    ROW_FORMAT,
    Json,
    Key,
    Range,
    Row,
    Value,
    decode_number,
    decode_row,
    encode_key,
    encode_number,
    encode_put,
    encode_range,
)
from ._errors import UnavailableError
from ._gateway import Gateway
from ._lease import AsyncLease, AsyncLock, BaseLease, acquire, grant
from ._limits import UNLIMITED, Cancellation, Limits, within
from ._runtime import Runtime
from ._stream import Stream
from ._tasks import TaskRuntime
from ._transaction import AsyncTransaction, transact
from ._transport import TIMEOUT_SECONDS_MAX, Transport
from ._watch import AsyncObserver, AsyncWatch, Leader, decode_leader

T = TypeVar("T")


class AsyncClient:
    """A `Client` for asyncio, with the same arguments. The tasks of one event loop may share it.

    `async with` checks the login. Cancelling a task ends its call, but cannot recall a write that
    has been sent. To learn whether that is so, use the call's `timeout` or `cancel` instead.
    """

    _runtime_type: type[Runtime] = TaskRuntime

    def __init__(
        self,
        gateways: str | Sequence[str],
        *,
        user: str | None = None,
        password: str | None = None,
        tls: ssl.SSLContext | None = None,
        insecure: bool = False,
        timeout: float = 30,
    ) -> None:
        if not 0 < timeout <= TIMEOUT_SECONDS_MAX:
            raise ValueError(f"timeout: expected 0 < seconds <= {TIMEOUT_SECONDS_MAX}")
        user = user or os.environ.get("MERIDIAN_USER")
        password = password or os.environ.get("MERIDIAN_PASSWORD")
        if bool(user) != bool(password):
            raise ValueError("give both a user and a password, or neither")
        headers: dict[str, str] = {}
        if user:
            headers["Authorization"] = "Basic " + b64encode(f"{user}:{password}".encode()).decode()
        addresses = gateways.split(",") if isinstance(gateways, str) else list(gateways)
        if not addresses or not all(isinstance(address, str) for address in addresses):
            raise ValueError("gateways: expected at least one string as [https://]HOST:PORT")
        runtime = self._runtime_type()
        parsed = [Gateway(runtime, at.strip(), tls, insecure, headers) for at in addresses]
        self._transport = Transport(runtime, parsed, timeout)

    @overload
    async def transact(
        self,
        function: Callable[[AsyncTransaction], Awaitable[T]],
        *,
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> T: ...

    @overload
    async def transact(
        self,
        function: Callable[[AsyncTransaction], T],
        *,
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> T: ...

    async def transact(
        self,
        function: Callable[[AsyncTransaction], object],
        *,
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> object:
        """Like `Client.transact`, but the function may be a coroutine function."""
        limits = within(timeout, cancel)
        result, raised = await transact(self._transport, AsyncTransaction, function, limits)
        if raised is not None:
            raise raised
        return result

    async def get(
        self,
        key: Key,
        *,
        reads: str = "strict",
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> bytes | None:
        """Returns the value, or None. `reads` is a read level, such as "max-staleness 5s"."""
        [row] = await self.get_rows(key, reads=reads, timeout=timeout, cancel=cancel)
        return row.value if row else None

    async def get_number(
        self,
        key: Key,
        *,
        reads: str = "strict",
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> int:
        """Returns a counter. An absent key counts as 0."""
        return decode_number(key, await self.get(key, reads=reads, timeout=timeout, cancel=cancel))

    async def get_rows(
        self,
        *keys: Key,
        reads: str = "strict",
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> list[Row | None]:
        """Returns the row or None for each of up to 1,000 keys, in one transaction."""
        return await _reader.get_rows(self._read(reads, within(timeout, cancel)), keys)

    def scan(
        self,
        keys: Range,
        *,
        limit: int | None = None,
        reverse: bool = False,
        keys_only: bool = False,
        delimiter: str | bytes | None = None,
        reads: str = "strict",
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> _reader.Scan:
        """Iterates over one snapshot of a range, and fetches pages as needed.

        With a `delimiter`, it lists the range like a directory: each key is cut after the first
        delimiter that follows the range's prefix, and appears once, without a value.
        """
        return _reader.Scan(
            self._read(reads, within(timeout, cancel)),
            keys,
            limit,
            reverse,
            keys_only,
            delimiter,
        )

    async def count(
        self,
        keys: Range,
        *,
        reads: str = "strict",
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> int:
        """Counts the keys of a range."""
        return await _reader.count(self._read(reads, within(timeout, cancel)), keys)

    async def estimate_size(
        self, keys: Range, *, timeout: float | None = None, cancel: Cancellation | None = None
    ) -> int:
        """Estimates the bytes in a range from the servers' indexes."""
        return (await self._estimate(keys, 1, within(timeout, cancel)))[0]

    async def split_points(
        self,
        keys: Range,
        parts: int,
        *,
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> list[bytes]:
        """Returns keys that divide a range into up to `parts` parts of similar size."""
        return (await self._estimate(keys, parts, within(timeout, cancel)))[1]

    async def _estimate(self, keys: Range, parts: int, limits: Limits) -> tuple[int, list[bytes]]:
        request = encode_range(keys) | {"parts": parts, "binary": True}
        response = (await self._transport.call("estimate", request, limits)).first
        return int(response["bytes"]), [decode_row(row).key for row in response["splitPoints"]]

    async def put(
        self,
        key: Key,
        value: Value,
        *,
        ttl: float | None = None,
        lease: BaseLease | None = None,
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> None:
        """Sets a key, which expires after `ttl` seconds or with the lease, if either is given."""
        await self._transport.write(
            "put", encode_put(key, value, ttl, lease.id if lease else None), within(timeout, cancel)
        )

    async def delete(
        self, key: Key, *, timeout: float | None = None, cancel: Cancellation | None = None
    ) -> None:
        """Deletes a key if it exists."""
        await self._transport.write("delete", encode_key(key), within(timeout, cancel))

    async def add(
        self,
        key: Key,
        delta: int,
        *,
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> int:
        """Adds to a counter, and returns the sum."""
        request = encode_key(key) | {"delta": encode_number(delta)}
        return int((await self._transport.write("add", request, within(timeout, cancel)))["value"])

    async def delete_range(
        self,
        keys: Range,
        *,
        all: bool = False,
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> None:
        """Deletes a range atomically. One that has all keys needs `all`."""
        await self._transport.write(
            "deleterange", encode_range(keys) | {"all": all}, within(timeout, cancel)
        )

    async def watch(
        self,
        keys: Key | Range,
        *,
        snapshot: bool = False,
        after: str | None = None,
        old_values: bool = False,
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> AsyncWatch:
        """Watches from now, from a `snapshot` of the rows, or `after` a revision's token."""
        request = encode_range(keys) if isinstance(keys, Range) else encode_key(keys)
        request |= ROW_FORMAT | {"oldValues": old_values}
        origin: Json = {"snapshot": snapshot} if after is None else {"after": after}
        stream = Stream(self._transport, "watch", request, origin)
        return AsyncWatch(await stream.start(within(timeout, cancel)))

    async def lease(
        self, ttl: float = 10, *, timeout: float | None = None, cancel: Cancellation | None = None
    ) -> AsyncLease:
        """Creates a lease that outlives this process by up to `ttl` seconds."""
        return AsyncLease(await grant(self._transport, ttl, within(timeout, cancel)))

    async def lock(
        self,
        key: Key,
        *,
        ttl: float = 10,
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> AsyncLock:
        """Waits for a lock, also through outages. Locks are not reentrant."""
        return await self.campaign(key, b"", ttl=ttl, timeout=timeout, cancel=cancel)

    async def try_lock(
        self,
        key: Key,
        *,
        ttl: float = 10,
        wait: float = 0,
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> AsyncLock | None:
        """Returns None if the lock is not free within `wait` seconds."""
        return await acquire(self._transport, key, b"", ttl, wait, within(timeout, cancel))

    async def campaign(
        self,
        key: Key,
        value: Value,
        *,
        ttl: float = 10,
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> AsyncLock:
        """Waits to become the leader of an election. Observers see the value."""
        try:
            lock = await acquire(
                self._transport, key, value, ttl, math.inf, within(timeout, cancel)
            )
        except UnavailableError as error:
            raise TimeoutError(f"{key!r} was not acquired within {timeout} seconds") from error
        assert lock is not None
        return lock

    async def leader(
        self, key: Key, *, timeout: float | None = None, cancel: Cancellation | None = None
    ) -> Leader | None:
        """Returns the leader of an election, if it has one."""
        request = encode_key(key) | {"binary": True}
        return decode_leader(
            (await self._transport.call("leader", request, within(timeout, cancel))).first
        )

    async def observe(
        self, key: Key, *, timeout: float | None = None, cancel: Cancellation | None = None
    ) -> AsyncObserver:
        """Follows the leader of an election."""
        stream = Stream(self._transport, "observe", encode_key(key) | {"binary": True}, {})
        return AsyncObserver(await stream.start(within(timeout, cancel)))

    async def close(self) -> None:
        """Ends this client's watches, leases and locks."""
        await self._transport.close()

    async def __aenter__(self) -> Self:
        try:
            await self._transport.call("status", {}, UNLIMITED)
        except BaseException:
            await self.close()
            raise
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def _read(self, reads: str, limits: Limits) -> _reader.Read:
        async def read(call: str, request: Json) -> Json:
            # Only a transaction needs the tokens, for which the gateway would hash every row.
            options = {"reads": reads} | ({} if call == "count" else {"omitSeen": True})
            return (await self._transport.call(call, options | request, limits)).first

        return read
