"""Runs containers as local processes, on Linux.

Each container has a loopback address in place of 0.0.0.0, and directories in place of its mounts. A hosts file
replaces DNS, so host names, ports and certificates are those of a real deployment.
"""

import http.client
import os
import re
import signal
import socket
import subprocess
import time

from chart import TERRAFORM

MERIDIAN = os.environ.get("MERIDIAN", str(TERRAFORM.parent / "meridian"))
WAIT_SECONDS = 180
USAGE_AND_CONFIG_ERRORS = (64, 78)


class Container:
    def __init__(self, arguments, environment, log):
        self.arguments, self.environment, self.log = arguments, environment, log
        self.start()

    def start(self):
        with self.log.open("a") as log:
            self.process = subprocess.Popen(
                [MERIDIAN, *self.arguments], env=self.environment,
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True,
            )

    def restart_if_failed(self):
        code = self.process.poll()
        assert code not in USAGE_AND_CONFIG_ERRORS, f"{self.log.stem} exited with {code}"
        if code:
            print(f"restarting {self.log.stem} after exit code {code}", flush=True)
            self.start()

    def kill(self):
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()


class Engine:
    def __init__(self, directory):
        self.directory = directory
        self.running = {}
        self.addresses = {}
        self.hosts = directory / "hosts"
        self.hosts.write_text(f"127.0.0.1 localhost {socket.gethostname()}\n")
        self.environment = {key: value for key, value in os.environ.items() if not re.match("MERIDIAN_(?!JAVA_)", key)}
        self.environment |= {
            "MERIDIAN": MERIDIAN,
            "MERIDIAN_JAVA_HEAP": "256m",
            "MERIDIAN_QUICK_START": "off",
            # Only the JDK's resolver accepts another hosts file.
            "JDK_JAVA_OPTIONS": f"-XX:TieredStopAtLevel=1 -Dvertx.disableDnsResolver=true -Djdk.net.hosts.file={self.hosts}",
        }

    def address(self, name):
        # The process id keeps concurrent runs apart.
        high, low = divmod(os.getpid() % (250 * 256), 256)
        return self.addresses.setdefault(name, f"127.{high + 1}.{low}.{len(self.addresses) + 1}")

    def add_host(self, host, name):
        line = f"{self.address(name)} {host}\n"
        if line not in self.hosts.read_text():
            with self.hosts.open("a") as hosts:
                hosts.write(line)

    def volume(self, name, files=None):
        path = self.directory / "volumes" / name
        path.mkdir(parents=True, exist_ok=True)
        for file, content in (files or {}).items():
            (path / file).write_text(content)
            (path / file).chmod(0o640)  # Kubernetes lets the pod's group read every file
        return path

    def start(self, name, arguments, variables, mounts):
        def localize(text):
            text = text.replace("0.0.0.0", self.address(name))
            option, equals, value = text.rpartition("=")
            for target, source in mounts.items():
                if f"{value}/".startswith(f"{target}/"):
                    return f"{option}{equals}{source}{value.removeprefix(target)}"
            assert not value.startswith("/"), f"{name} has no mount for {text}"
            return text

        environment = self.environment | {key: localize(value) for key, value in variables.items()}
        self.running[name] = Container([localize(each) for each in arguments], environment, self.directory / f"{name}.log")

    def kill(self, name):
        self.running.pop(name).kill()

    def await_success(self, name):
        container = self.running[name]
        self.wait_until(f"{name} has run {container.arguments[0]}", lambda: container.process.poll() == 0)

    def wait_until(self, what, condition, pause_seconds=0.5):
        """Restarts failed containers meanwhile."""
        began = time.monotonic()
        while not condition():
            assert time.monotonic() - began < WAIT_SECONDS, f"timed out waiting until {what}"
            for container in self.running.values():
                container.restart_if_failed()
            time.sleep(pause_seconds)
        print(f"{what} ({time.monotonic() - began:.0f} s)", flush=True)

    def request(self, name, port, path, body=None, headers=None, tls=None, host=None):
        """Returns the status and body of a response, or 0 and the reason why there is none."""
        connection = http.client.HTTPConnection(self.address(name), port, timeout=20)
        try:
            connection.connect()
            if tls:
                connection.sock = tls.wrap_socket(connection.sock, server_hostname=host)
            connection.request("POST" if body else "GET", path, body, headers or {})
            response = connection.getresponse()
            status, text = response.status, response.read().decode()
        except (OSError, http.client.HTTPException) as failure:
            status, text = 0, repr(failure)
        finally:
            connection.close()
        self.log(f"{name}{path}: {status} {text[:300]!r}")
        return status, text

    def log(self, line):
        with (self.directory / "client.log").open("a") as log:
            print(line, file=log)

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        for container in self.running.values():
            container.kill()
        if failure:
            for log in sorted(self.directory.glob("*.log")):
                print(f"--- {log.name}", *log.read_text().splitlines()[-15:], sep="\n", flush=True)
