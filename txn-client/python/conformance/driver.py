"""Runs the commands of the conformance suite. Driver.java describes the protocol."""

import json
import ssl
import sys
import threading
from queue import SimpleQueue
from typing import Any
from uuid import UUID

import meridian_client as meridian

objects: dict[int, Any] = {}
endings: dict[int, SimpleQueue[bool]] = {}
output = threading.Lock()


class Thrown(Exception):
    pass


def reply(message: dict[str, Any]) -> None:
    with output:
        print(json.dumps(message), flush=True)


def parse_part(text: str) -> meridian.Part:
    kind, content = text.split(":", 1)
    parsers: Any = {"s": str, "n": int, "x": bytes.fromhex, "b": json.loads, "u": UUID}
    part: meridian.Part = parsers[kind](content)
    return part


def format_part(part: meridian.Part) -> str:
    if isinstance(part, bytes):
        return "x:" + part.hex()
    if isinstance(part, bool):
        return "b:" + json.dumps(part)
    return {str: "s:", int: "n:", UUID: "u:"}[type(part)] + str(part)


def parse_key(key: Any) -> Any:
    return tuple(map(parse_part, key)) if isinstance(key, list) else key


def format_row(row: meridian.Row | meridian.Change | None) -> str:
    if row is None:
        return "absent"
    key = ",".join(map(format_part, row.parts)) if row.parts else row.key.decode()
    return key if row.value is None else f"{key}={row.value.decode()}"


def format_leader(leader: meridian.Leader | None) -> str:
    return f"{leader.value.decode()}@{leader.token}" if leader else "absent"


def execute(c: dict[str, Any]) -> object:
    on: Any = objects.get(c["on"])
    key, handle, ttl = parse_key(c.get("key")), c["id"], c.get("ttl", 0)
    keys = meridian.Range(**{name: parse_key(c.get(name)) for name in ("prefix", "start", "end")})
    for_update = {"for_update": True} if c.get("forUpdate") else {}

    def attempt(tx: meridian.Transaction) -> None:
        objects[handle], endings[handle] = tx, SimpleQueue()
        reply({"id": handle, "attempt": True})
        if endings[handle].get():
            raise Thrown

    match c["op"]:
        case "connect":
            tls = ssl.create_default_context(cafile=c["ca"]) if "ca" in c else None
            objects[handle] = meridian.Client(
                c["gateways"],
                user=c.get("user"),
                password=c.get("password"),
                tls=tls,
                timeout=c["timeout"],
            )
        case "get":
            value = on.get(key, **for_update)
            return "absent" if value is None else value.decode()
        case "getNumber":
            return str(on.get_number(key))
        case "getRows":
            return [format_row(row) for row in on.get_rows(*map(parse_key, c["keys"]))]
        case "scan":
            objects[handle] = on.scan(
                keys,
                limit=c.get("limit"),
                reverse="reverse" in c,
                keys_only="keysOnly" in c,
                delimiter=c.get("delimiter"),
            )
        case "take":
            return [format_row(row) for _, row in zip(range(c["limit"]), on, strict=False)]
        case "count":
            return str(on.count(keys))
        case "estimate":
            return [str(on.estimate_size(keys)), *map(bytes.decode, on.split_points(keys, 2))]
        case "put":
            on.put(key, c["value"], ttl=ttl or None, lease=objects.get(c.get("lease", 0)))
        case "delete":
            on.delete(key)
        case "add":
            return str(on.add(key, int(c["number"])))
        case "deleteRange":
            on.delete_range(keys)
        case "transact":
            on.transact(attempt)
        case "require":
            on.require(meridian.Fence(key, int(c["number"])))
        case "return" | "throw":
            endings[c["on"]].put(c["op"] == "throw")
        case "watch":
            objects[handle] = on.watch(key or keys, snapshot="snapshot" in c, after=c.get("after"))
        case "nextRevision":
            r = next(on, None)
            return r and vars(r) | {
                "version": str(r.version),
                "changes": [*map(format_row, r.changes)],
            }
        case "lease":
            objects[handle] = on.lease(ttl)
        case "campaign":
            objects[handle] = on.campaign(key, c["value"], ttl=ttl)
        case "tryLock":
            objects[handle] = on.try_lock(key, ttl=ttl, wait=c.get("wait", 0))
        case "token":
            return str(on.token) if on else "absent"
        case "held":
            return on.held
        case "awaitLost":
            lost = threading.Event()
            on.on_lost(lost.set)
            lost.wait()
        case "leader":
            return format_leader(on.leader(key))
        case "observe":
            objects[handle] = on.observe(key)
        case "nextLeader":
            return format_leader(next(on))
        case "close":
            on.close()
        case other:
            raise NotImplementedError(other)
    return None


def serve(command: dict[str, Any]) -> None:
    try:
        reply({"id": command["id"], "result": execute(command)})
    except Exception as error:
        reasons = {
            Thrown: "THROWN",
            ValueError: "INVALID_ARGUMENT",
            meridian.UnknownOutcomeError: "UNKNOWN",
        }
        reason = getattr(error, "reason", reasons.get(type(error), "BUG"))
        reply({"id": command["id"], "error": reason, "message": repr(error)})


for line in sys.stdin.buffer:
    threading.Thread(target=serve, args=[json.loads(line)], daemon=True).start()
