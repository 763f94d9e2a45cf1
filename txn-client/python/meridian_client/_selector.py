"""Chooses the gateway, without I/O. The clients in other languages follow the same rules."""

import math

PROBE_SECONDS = 2.0
PROOFS_MIN = 3
PROOFS_MAX = 48
# A gateway that fails this soon after the client's return must pass twice as many probes.
RELAPSE_SECONDS = 60


class Selector:
    """Leaves a gateway that fails, and returns to a nearer one after consecutive good probes."""

    def __init__(self, count: int) -> None:
        self.current = 0
        self._proofs = [0] * count
        self._required = [PROOFS_MIN] * count
        self._returned_at = -math.inf
        self._probe_at = -math.inf
        self._is_suspect = False

    def failed(self, gateway: int, now: float) -> None:
        self._proofs[gateway] = 0
        if gateway != self.current:
            return
        if now - self._returned_at < RELAPSE_SECONDS:
            self._required[gateway] = min(2 * self._required[gateway], PROOFS_MAX)
        else:
            self._required[gateway] = PROOFS_MIN
        self.current = (gateway + 1) % len(self._proofs)
        self._returned_at, self._is_suspect = -math.inf, False

    def abandoned(self, gateway: int) -> None:
        """A caller has stopped waiting. Only a probe can tell whether the gateway is at fault."""
        self._is_suspect |= gateway == self.current and len(self._proofs) > 1

    def proved(self, gateway: int, now: float) -> None:
        if gateway < self.current:
            self._proofs[gateway] += 1
            if self._proofs[gateway] >= self._required[gateway]:
                self.current, self._returned_at = gateway, now

    def take_probes(self, now: float) -> range:
        """Returns the gateways to probe now."""
        due = range(self.current + self._is_suspect if now >= self._probe_at else 0)
        if due:
            self._probe_at, self._is_suspect = now + PROBE_SECONDS, False
        return due
