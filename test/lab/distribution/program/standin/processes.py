"""The components of a node: child processes of the service, and static pods."""

import os
import socket
import subprocess
import time

from . import control_plane, journal, system

_SYNC_SECONDS = 300


class Process:
    """A component that ends with the service. Without a log file it writes to the journal."""

    def __init__(self, name, command, log=None, environment=None):
        self.name = name
        self.command = command
        self.log = log
        self.environment = environment or {}
        self.process = None

    def start(self):
        """Call it from the main thread: the child ends with the thread that started it."""
        if self.log:
            os.makedirs(os.path.dirname(self.log), exist_ok=True)
        with open(self.log, "ab") if self.log else os.fdopen(os.dup(2), "wb") as log:
            self.process = subprocess.Popen(
                self.command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=system.child_environment(**self.environment),
                start_new_session=True, preexec_fn=system.die_with_parent,
            )

    @property
    def alive(self):
        return self.process.poll() is None

    def tend(self):
        """Starts it again when it died. Call about once a second."""
        if not self.alive:
            journal.error(f"{self.name.capitalize()} exited: exit status {self.process.returncode}")
            self.start()

    def stop(self):
        self.process.terminate()
        try:
            # An API server would wait a minute for its watches.
            self.process.wait(1)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()


class StaticPod:
    """A component that the kubelet runs, and that outlives the service. Its program comes from the host, not from its image."""

    def __init__(self, settings, command, port=None, changes=""):
        self.name = os.path.basename(command[0])
        self.port = port
        self.manifest = settings.path("agent", "pod-manifests", f"{self.name}.yaml")
        is_proxy = self.name == "kube-proxy"
        # kube-proxy runs the host's iptables.
        paths = [settings.data_dir, *(["/usr", "/sbin", "/lib", "/lib64", "/etc/alternatives"] if is_proxy else [])]
        paths = [path for path in paths if os.path.exists(path)]
        container = {
            "name": self.name, "image": settings.flavour.image_of(self.name), "command": command[:1], "args": command[1:],
            "env": [{"name": "FILE_HASH", "value": changes}],
            "volumeMounts": [{"name": f"dir{index}", "mountPath": path} for index, path in enumerate(paths)],
            **({"securityContext": {"capabilities": {"add": ["NET_ADMIN"]}}} if is_proxy else {}),
        }
        self.pod = {
            "apiVersion": "v1", "kind": "Pod",
            "metadata": {"name": self.name, "namespace": "kube-system", "labels": {"component": self.name, "tier": "control-plane"}},
            "spec": {
                "hostNetwork": True, "terminationGracePeriodSeconds": 2, "containers": [container],
                "volumes": [{"name": f"dir{index}", "hostPath": {"path": path}} for index, path in enumerate(paths)],
            },
        }

    def start(self):
        """If the manifest has changed, this waits until the kubelet has stopped the old pod, which would pass every check."""
        text = control_plane.json_to_yaml(self.pod)
        old = self._pids() if system.read(self.manifest) not in (None, text) else set()
        system.write(self.manifest, text, 0o600)
        deadline = time.monotonic() + _SYNC_SECONDS
        while old and old & self._pids():
            if time.monotonic() > deadline:
                raise journal.Fatal("Failed waiting for static pods to sync")
            time.sleep(0.3)

    def _pids(self):
        return set(subprocess.run(["pgrep", "-x", self.name[:15]], capture_output=True, check=False).stdout.split())

    @property
    def alive(self):
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def tend(self):
        """The kubelet restarts it."""

    def stop(self):
        os.unlink(self.manifest)
        subprocess.run(["pkill", "-KILL", "-x", self.name[:15]], check=False)


def component(settings, command, **pod):
    """RKE2 runs the control plane and kube-proxy as static pods. In K3s they are part of the service."""
    return StaticPod(settings, command, **pod) if settings.flavour.static_pods else Process(os.path.basename(command[0]), command)
