"""The node's own part, the same on servers and agents: identity, kubelet, labels and annotations."""

import hashlib
import json
import os
import re
import subprocess

from . import certificates, client, containerd, control_plane, journal, node_passwords, processes, system

#: Who gets a client certificate on every node.
_SUBJECTS = {"kubelet": "/O=system:nodes/CN=system:node:{}", "kube-proxy": "/CN=system:kube-proxy"}


def _as_flags(values):
    """The settings as command-line words, with secrets masked. The real programs also list those from the configuration files."""
    words = []
    for key, value in values.items():
        for each in value if isinstance(value, list) else [value]:
            text = str(each).lower() if isinstance(each, bool) else str(each)
            words += [f"--{key}", "********" if re.search("token$|-key$|datastore-endpoint", key) else text]
    return words


class Node:
    """This host as a Kubernetes node."""

    def __init__(self, settings, runtime, api_url):
        self.settings = settings
        self.flavour = settings.flavour
        self.runtime = runtime
        self.api_url = api_url
        self.base = settings.path("agent")
        #: The processes that the service must keep running.
        self.components = []

    def request_identity(self, supervisor):
        """Gets the node's certificates signed. A 403 is the rejection of the node password."""
        headers = {f"{self.flavour.name}-Node-Name": self.settings.node_name, f"{self.flavour.name}-Node-Password": node_passwords.own()}
        for user, subject in _SUBJECTS.items():
            request = certificates.new_request(f"{self.base}/client-{user}.key", subject.format(self.settings.node_name))
            try:
                system.write(f"{self.base}/client-{user}.crt", supervisor.call(f"/client-{user}.crt", "POST", request, headers))
            except client.RequestFailed as problem:
                if problem.status == 403:
                    raise client.RequestFailed(node_passwords.REJECTED, 403) from problem
                raise
        self._write_kubeconfigs(supervisor.ca, supervisor.call("/client-ca.crt"))

    def sign_identity(self, plane):
        """The same on a server that holds the authority itself."""
        for user, subject in _SUBJECTS.items():
            certificates.leaf(f"{self.base}/client-{user}", f"{plane.tls}/client-ca", subject.format(self.settings.node_name))
        self._write_kubeconfigs(system.read(f"{plane.tls}/server-ca.crt"), system.read(f"{plane.tls}/client-ca.crt"))

    def _write_kubeconfigs(self, server_ca, client_ca):
        system.write(f"{self.base}/server-ca.crt", server_ca)
        system.write(f"{self.base}/client-ca.crt", client_ca)
        for user in _SUBJECTS:
            document = {
                "apiVersion": "v1", "kind": "Config", "current-context": "local",
                "clusters": [{"name": "local", "cluster": {"server": self.api_url, "certificate-authority": f"{self.base}/server-ca.crt"}}],
                "contexts": [{"name": "local", "context": {"cluster": "local", "user": "user"}}],
                "users": [{"name": "user", "user": {"client-certificate": f"{self.base}/client-{user}.crt", "client-key": f"{self.base}/client-{user}.key"}}],
            }
            system.write(f"{self.base}/{user.replace('-', '')}.kubeconfig", control_plane.json_to_yaml(document), 0o600)

    def _start(self, component):
        component.start()
        self.components.append(component)

    def _log(self, name):
        """K3s writes everything to the journal."""
        return f"{self.base}/logs/{name}.log" if self.flavour.static_pods else None

    def start_kubelet(self, cluster):
        """`cluster` is the `for_agents()` of a server."""
        config = f"{self.base}/etc/kubelet.conf.d/00-{self.flavour.name}-defaults.conf"
        system.write(config, control_plane.json_to_yaml(self._kubelet_config(cluster)))
        os.makedirs(f"{self.base}/pod-manifests", exist_ok=True)
        common = [f"--kubeconfig={self.base}/kubelet.kubeconfig"]
        for key, flag in (("node-label", "node-labels"), ("node-taint", "register-with-taints")):
            if self.settings.items(key):
                common.append(f"--{flag}={','.join(self.settings.items(key))}")
        if system.switch("HOLLOW"):
            command = [f"{self.runtime.bin}/kubemark", "--morph=kubelet", f"--name={self.settings.node_name}", "--use-host-image-service=false", *common]
        else:
            identity = [f"--hostname-override={self.settings.node_name}", f"--node-ip={self.settings.node_ip}"]
            command = [f"{self.runtime.bin}/kubelet", f"--config={config}", *identity, *common, *self.settings.flags("kubelet")]
        journal.info(f"Running kubelet {' '.join(command[1:])}")
        self._start(processes.Process("kubelet", command, self._log("kubelet")))

    def _kubelet_config(self, cluster):
        return {
            "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
            "authentication": {"x509": {"clientCAFile": f"{self.base}/client-ca.crt"}},
            "clusterDNS": [cluster["dns"]], "clusterDomain": cluster["domain"], "containerRuntimeEndpoint": f"unix://{containerd.SOCKET}",
            "providerID": f"{self.flavour.name}://{self.settings.node_name}", "staticPodPath": f"{self.base}/pod-manifests",
            "cgroupDriver": "cgroupfs", "failCgroupV1": False, "failSwapOn": False, "volumePluginDir": "/var/lib/kubelet/volumeplugins",
            # The disk and the memory are the machine's. How full they are must not evict pods or delete images.
            "evictionHard": {"nodefs.available": "10Mi"}, "imageGCHighThresholdPercent": 100,
            # A control plane that crashed while etcd had no quorum would otherwise stay down for up to five minutes.
            "featureGates": {"KubeletCrashLoopBackOffMax": True}, "crashLoopBackOff": {"maxContainerRestartPeriod": "3s"},
        }

    def start_network(self, cluster):
        """Starts kube-proxy and the pod network, once the API answers. Every `cni` setting gives the same network."""
        if system.switch("HOLLOW"):
            return
        for name in ("ipv4/ip_forward", "bridge/bridge-nf-call-iptables", "ipv4/conf/all/route_localnet"):
            try:
                with open(f"/proc/sys/net/{name}", "w", encoding="ascii") as setting:
                    setting.write("1")
            except OSError as problem:
                journal.error(f"Failed to set sysctl: {problem}")
        pods = cluster["pods"]
        masquerade = ["POSTROUTING", "-s", pods, "!", "-d", pods, "-m", "comment", "--comment", "flanneld masq", "-j", "MASQUERADE"]
        if subprocess.run(["iptables", "-t", "nat", "-C", *masquerade], capture_output=True, check=False).returncode != 0:
            subprocess.run(["iptables", "-t", "nat", "-A", *masquerade], check=False)
        login = f"--kubeconfig={self.base}/kubeproxy.kubeconfig"
        flannel = [f"{self.runtime.bin}/flannel", login, f"--node-name={self.settings.node_name}", f"--cni-config={containerd.cni_directory(self.settings)}/10-flannel.conflist"]
        self._start(processes.Process("flannel", flannel, self._log("flannel")))
        self._start(processes.component(self.settings, [
            f"{self.runtime.bin}/kube-proxy", login, f"--hostname-override={self.settings.node_name}", f"--cluster-cidr={pods}",
            "--healthz-bind-address=127.0.0.1", "--conntrack-max-per-core=0", "--conntrack-tcp-timeout-established=0",
            "--conntrack-tcp-timeout-close-wait=0", *self.settings.flags("kube-proxy"),
        ]))

    def annotations(self):
        """What the product writes on its own Node."""
        prefix = f"{self.flavour.name}.io"
        arguments = json.dumps([self.settings.role, *_as_flags(self.settings.values)])
        return {
            f"{prefix}/internal-ip": self.settings.node_ip, f"{prefix}/hostname": self.settings.node_name, f"{prefix}/node-args": arguments,
            f"{prefix}/node-env": "{}", f"{prefix}/node-config-hash": hashlib.sha256(arguments.encode()).hexdigest().upper()[:52] + "====",
        }

    def annotate(self, api):
        """True once the Node is there and annotated."""
        found = api.get(f"/api/v1/nodes/{self.settings.node_name}")
        if found is None:
            return False
        wanted = self.annotations()
        present = found["metadata"].get("annotations", {})
        if any(present.get(key) != value for key, value in wanted.items()):
            api.patch_node(self.settings.node_name, {"metadata": {"annotations": wanted}})
        return True
