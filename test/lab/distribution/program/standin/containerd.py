"""The container runtime of a node."""

import json
import os
import socket
import time

from . import journal, processes, system

#: The same for both products.
SOCKET = "/run/k3s/containerd/containerd.sock"


def cni_directory(settings):
    return "/etc/cni/net.d" if settings.flavour.static_pods else settings.path("agent", "etc", "cni", "net.d")


def _config(settings, runtime):
    root = settings.path("agent", "containerd")
    unused = [f"io.containerd.snapshotter.v1.{name}" for name in ("aufs", "btrfs", "devmapper", "overlayfs", "zfs")]
    return f"""version = 2
root = "{root}"
state = "{os.path.dirname(SOCKET)}"
disabled_plugins = {json.dumps(unused)}
[grpc]
address = "{SOCKET}"
[plugins."io.containerd.internal.v1.opt"]
path = "{root}"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{settings.text('pause-image', settings.flavour.image_of('pause'))}"
# Lowering the OOM score needs CAP_SYS_RESOURCE, which the machine may not have.
restrict_oom_score_adj = true
disable_apparmor = true
[plugins."io.containerd.grpc.v1.cri".containerd]
# The host's root is an overlay, which cannot hold another one.
snapshotter = "native"
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "{runtime.bin}"
conf_dir = "{cni_directory(settings)}"
"""


def start(settings, runtime):
    """Returns the process once it accepts connections."""
    config = settings.path("agent", "etc", "containerd", "config.toml")
    system.write(config, _config(settings, runtime))
    system.write(settings.path("agent", "etc", "crictl.yaml"), f"runtime-endpoint: unix://{SOCKET}\n")
    log = settings.path("agent", "containerd", "containerd.log")
    process = processes.Process("containerd", [f"{runtime.bin}/containerd", "-c", config], log, {"PATH": f"{runtime.bin}:{os.environ['PATH']}"})
    journal.info(f"Running containerd -c {config}")
    process.start()
    while True:
        with socket.socket(socket.AF_UNIX) as probe:
            if probe.connect_ex(SOCKET) == 0:
                journal.info("containerd is now running")
                return process
        if not process.alive:
            raise journal.Fatal(f"containerd exited: exit status {process.process.returncode}")
        time.sleep(0.05)
