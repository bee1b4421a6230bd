"""The images directory: archives are imported at start and when they appear later; the runtime image gives the binaries."""

import contextlib
import io
import json
import os
import shutil
import subprocess
import tarfile
import time
import zipfile

from . import containerd, journal, system

_OPENERS = {
    ".tar": ["cat"], ".tar.gz": ["gzip", "-dc"], ".tgz": ["gzip", "-dc"], ".tar.bz2": ["bzip2", "-dc"], ".tar.zst": ["zstd", "-dcq"],
    ".tzst": ["zstd", "-dcq"], ".tar.lz4": ["lz4", "-dc"],
}
#: Debian's containerd, runc and CNI plugins, from the base tree. A real release contains them, but they would double its size.
_RUNTIME_PROGRAMS = "/usr/lib/standin"
#: The node's programs, wherever its data directory is.
BIN_LINK = "/run/k3s/bin"


def _opener(name):
    for ending in sorted(_OPENERS, key=len, reverse=True):
        if name.endswith(ending):
            return _OPENERS[ending]
    return None


@contextlib.contextmanager
def _decompressed(path):
    """The archive as a stream, which need not be read to its end."""
    with open(path, "rb") as file, subprocess.Popen(_opener(path), stdin=file, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as process:
        yield process.stdout


def _runtime_image(archive):
    """The manifest of an archive and the entry of its runtime image, or None for that. The stand-in's archives start with the manifest."""
    first = archive.next()
    manifest = json.load(archive.extractfile(first)) if first and first.name == "manifest.json" else []
    return manifest, next((entry for entry in manifest if "rke2-runtime:" in " ".join(entry["RepoTags"] or [])), None)


def _without_runtime(path):
    """The other images of an archive with a runtime image, as a tar file; None if it has none. No container needs its 200 MB."""
    with _decompressed(path) as stream, tarfile.open(fileobj=stream, mode="r|") as archive:
        manifest, runtime = _runtime_image(archive)
        if runtime is None:
            return None
        result = io.BytesIO()
        with tarfile.open(fileobj=result, mode="w") as rest:
            text = json.dumps([entry for entry in manifest if entry is not runtime]).encode()
            header = tarfile.TarInfo("manifest.json")
            header.size = len(text)
            rest.addfile(header, io.BytesIO(text))
            for member in iter(archive.next, None):
                if member.name in runtime["Layers"]:
                    break
                rest.addfile(member, archive.extractfile(member))
        return result.getvalue()


class Runtime:
    """The extracted binaries: <data-dir>/data/<version>-<digest>/bin behind the link <data-dir>/bin."""

    def __init__(self, settings):
        self.settings = settings
        self.home = settings.path("data", f"{settings.flavour.image_version}-{settings.flavour.commit[:12]}")
        self.bin = os.path.join(self.home, "bin")

    @property
    def ready(self):
        return os.path.exists(self.home)

    def extract(self, layer):
        """Unpacks the runtime layer (an open tar file)."""
        unfinished = f"{self.home}-tmp"
        shutil.rmtree(unfinished, ignore_errors=True)
        with tarfile.open(fileobj=layer, mode="r|", bufsize=1 << 20, copybufsize=1 << 20) as archive:
            archive.extractall(unfinished)
        for name in os.listdir(_RUNTIME_PROGRAMS):
            # The shim runs under its real path, by which the killall script finds it.
            add = shutil.copy if "shim" in name else os.symlink
            add(os.path.join(_RUNTIME_PROGRAMS, name), os.path.join(unfinished, "bin", name))
        os.rename(unfinished, self.home)

    def activate(self):
        """Points the link <data-dir>/bin here."""
        system.link(self.bin, BIN_LINK)
        system.link(self.bin, self.settings.path("bin"))
        if not self.settings.flavour.static_pods:
            system.link(self.home, self.settings.path("data", "current"))


class Images:
    """Imports what lies in <data-dir>/agent/images."""

    def __init__(self, settings, runtime):
        self.settings = settings
        self.runtime = runtime
        self.directory = settings.path("agent", "images")
        self.done = {}

    def _files(self):
        names = sorted(os.listdir(self.directory)) if os.path.isdir(self.directory) else []
        return [path for name in names if not name.startswith(".") and os.path.isfile(path := os.path.join(self.directory, name))]

    def _import(self, path):
        journal.info(f"Importing images from {path}")
        begun = time.monotonic()
        time.sleep(system.switch("IMPORT_DELAY"))
        command = [f"{self.runtime.bin}/ctr", "--address", containerd.SOCKET, "--namespace", "k8s.io", "images", "import", "--snapshotter", "native", "-"]
        rest = _without_runtime(path)
        if rest is None:
            with _decompressed(path) as stream:
                result = subprocess.run(command, stdin=stream, capture_output=True, check=False)
        else:
            result = subprocess.run(command, input=rest, capture_output=True, check=False)
        if result.returncode != 0:
            raise OSError(result.stderr.decode().strip())
        journal.info(f"Imported images from {path} in {time.monotonic() - begun:.6f}s")

    def import_new(self):
        """Imports every archive that is new or changed since the last time. Never fatal, as in the product."""
        for path in self._files():
            status = os.stat(path)
            stamp = f"{status.st_size}-{status.st_mtime_ns}"
            if self.done.get(path) == stamp:
                continue
            self.done[path] = stamp
            if path.endswith(".txt"):
                self._pull_list(path)
            elif _opener(path):
                try:
                    self._import(path)
                except (OSError, ValueError, KeyError, tarfile.TarError) as problem:
                    journal.error(f"Error encountered while importing {path}: failed to import images from {path}: {problem}")

    def _pull_list(self, path):
        """A list names images to pull from a registry, and no registry is in reach."""
        for line in (system.read(path) or "").splitlines():
            if line.strip():
                journal.error(f"Error encountered while importing {path}: failed to pull image {line.strip()}: not found")
                return

    def stage_runtime(self):
        """Makes the binaries available: RKE2 from the runtime image, K3s from the program itself."""
        if not self.runtime.ready and not self.settings.flavour.static_pods:
            journal.info(f"Preparing data dir {self.runtime.home}")
            self._unpack_own_payload()
        for path in self._files():
            if not self.runtime.ready and _opener(path):
                self._unpack_runtime_image(path)
        if not self.runtime.ready:
            image = f"index.docker.io/{self.settings.flavour.runtime_image}"
            journal.info(f"Pulling runtime image {image}")
            raise journal.Fatal(f'failed to get runtime image: Get "https://index.docker.io/v2/": dial tcp: lookup index.docker.io: no such host ({image})')
        self.runtime.activate()

    def _unpack_runtime_image(self, path):
        try:
            with _decompressed(path) as stream, tarfile.open(fileobj=stream, mode="r|", bufsize=1 << 20) as archive:
                _, image = _runtime_image(archive)
                if image and self.settings.flavour.runtime_image in image["RepoTags"]:
                    layer = next(member for member in iter(archive.next, None) if member.name in image["Layers"])
                    self.runtime.extract(archive.extractfile(layer))
        except (tarfile.TarError, StopIteration) as problem:
            journal.warning(f"Failed to check {path}: {problem}")

    def _unpack_own_payload(self):
        """The K3s program carries its binaries; they go through a file, for they are too large to hold in memory."""
        payload = self.settings.path("data", ".payload")
        os.makedirs(os.path.dirname(payload), exist_ok=True)
        with zipfile.ZipFile(os.environ["STANDIN_PROGRAM"]) as program, program.open("standin/runtime.tar.zst") as packed, open(payload, "wb") as file:
            shutil.copyfileobj(packed, file, 1 << 20)
        with subprocess.Popen(["zstd", "-dcq", payload], stdout=subprocess.PIPE) as process:
            self.runtime.extract(process.stdout)
        os.unlink(payload)
