"""CoreDNS, the only add-on. Like a static pod, it runs the node's own program."""

from . import images


def _objects(settings):
    flavour = settings.flavour
    name = "rke2-coredns-rke2-coredns" if flavour.static_pods else "coredns"
    labels = {"k8s-app": "kube-dns"}
    corefile = f".:53 {{\n  errors\n  ready\n  kubernetes {settings.text('cluster-domain', 'cluster.local')} in-addr.arpa ip6.arpa\n  cache 5\n}}\n"
    container = {
        "name": "coredns", "image": flavour.image_of("coredns"), "command": ["/bin/coredns", "-conf", "/etc/coredns/Corefile"],
        "readinessProbe": {"httpGet": {"path": "/ready", "port": 8181}, "periodSeconds": 2},
        "volumeMounts": [{"name": "bin", "mountPath": "/bin"}, {"name": "config", "mountPath": "/etc/coredns"}],
    }
    pod = {
        "serviceAccountName": "coredns", "priorityClassName": "system-cluster-critical", "dnsPolicy": "Default", "containers": [container],
        "tolerations": [{"key": key, "operator": "Exists"} for key in ("CriticalAddonsOnly", "node-role.kubernetes.io/control-plane")],
        "volumes": [{"name": "bin", "hostPath": {"path": images.BIN_LINK}}, {"name": "config", "configMap": {"name": name}}],
    }
    rules = [{"apiGroups": ["", "discovery.k8s.io"], "resources": ["services", "pods", "namespaces", "endpointslices"], "verbs": ["list", "watch"]}]
    binding = {"roleRef": {"kind": "ClusterRole", "name": "system:coredns"}, "subjects": [{"kind": "ServiceAccount", "name": "coredns", "namespace": "kube-system"}]}
    ports = [{"name": f"dns-{protocol.lower()}", "port": 53, "protocol": protocol} for protocol in ("UDP", "TCP")]
    core, rbac = "/api/v1/namespaces/kube-system", "/apis/rbac.authorization.k8s.io/v1"
    return [
        (f"{core}/serviceaccounts", "coredns", {}),
        (f"{rbac}/clusterroles", "system:coredns", {"rules": rules}),
        (f"{rbac}/clusterrolebindings", "system:coredns", binding),
        (f"{core}/configmaps", name, {"data": {"Corefile": corefile}}),
        (f"{core}/services", name if flavour.static_pods else "kube-dns", {"spec": {"clusterIP": settings.cluster_dns, "selector": labels, "ports": ports}}),
        ("/apis/apps/v1/namespaces/kube-system/deployments", name, {"spec": {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}}),
    ]


def deploy(settings, api):
    """Creates the objects that are missing. Raises client.RequestFailed."""
    if {"coredns", "rke2-coredns"} & set(settings.items("disable")):
        return
    for path, name, body in _objects(settings):
        if api.get(f"{path}/{name}") is None:
            api.call("POST", path, {"metadata": {"name": name}, **body})
