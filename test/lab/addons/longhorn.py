"""A stand-in for the node controller of Longhorn, written from its documentation. It stores no data, and rebuilds a replica only for an eviction.

It runs on a server, with the path of the admin kubeconfig as its argument.
"""

import base64
import json
import ssl
import sys
import tempfile
import time
import urllib.request

import yaml

API = "/apis/longhorn.io/v1beta2/namespaces/longhorn-system"
GIB = 2**30
MAXIMUM, AVAILABLE = 100 * GIB, 80 * GIB


def connect(path):
    with open(path, encoding="utf-8") as file:
        config = yaml.safe_load(file)
    cluster, user = config["clusters"][0]["cluster"], config["users"][0]["user"]
    context = ssl.create_default_context(cadata=base64.b64decode(cluster["certificate-authority-data"]).decode())
    with tempfile.NamedTemporaryFile() as pair:
        pair.write(base64.b64decode(user["client-certificate-data"]) + base64.b64decode(user["client-key-data"]))
        pair.flush()
        context.load_cert_chain(pair.name)

    def send(method, url, body=None):
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(cluster["server"] + url, data, {"content-type": "application/json"}, method=method)
        with urllib.request.urlopen(request, context=context, timeout=10) as response:
            return json.load(response)

    return send


def condition(kind, reason="", message=""):
    return {"type": kind, "status": "False" if reason else "True", "reason": reason, "message": message}


def is_ready(item):
    return any(one["type"] == "Ready" and one["status"] == "True" for one in item["status"].get("conditions", []))


def status_of(own, node, has_manager, replicas):
    if node is None:
        down = "KubernetesNodeGone"
    elif not is_ready(node):
        down = "KubernetesNodeNotReady"
    else:
        down = "" if has_manager else "ManagerPodMissing"
    cordoned = "KubernetesNodeCordoned" if node and node["spec"].get("unschedulable") else ""

    def disk_status(disk):
        is_full = AVAILABLE - disk["storageReserved"] < MAXIMUM / 4
        pressure = ("DiskPressure", "the disk has less than 25% of available space") if is_full else ()
        return {
            "conditions": [condition("Ready", down and "NodeNotReady"), condition("Schedulable", *pressure)],
            "storageMaximum": MAXIMUM,
            "storageAvailable": AVAILABLE,
            "scheduledReplica": {replica["metadata"]["name"]: GIB for replica in replicas},
        }

    return {
        "conditions": [condition("Ready", down), condition("Schedulable", cordoned), condition("MountPropagation")],
        "diskStatus": {name: disk_status(disk) for name, disk in own["spec"]["disks"].items()},
    }


def accepts_replicas(own):
    conditions = {one["type"]: one["status"] for one in own.get("status", {}).get("conditions", [])}
    return own["spec"]["allowScheduling"] and conditions.get("Ready") == conditions.get("Schedulable") == "True"


def evict(send, replica, replicas, known):
    """One step per call: add a replica on another node, finish its rebuild, then delete the old one.

    The annotation lab/rebuild=stalled on the volume keeps the rebuild from finishing.
    """
    name, volume = replica["metadata"]["name"], replica["spec"]["volumeName"]
    siblings = [one for one in replicas if one["spec"]["volumeName"] == volume]
    new = next((one for one in siblings if one["metadata"]["name"] == f"{name}-moved"), None)
    if new is None:
        used = {one["spec"]["nodeID"] for one in siblings}
        target = next((node for node, own in known.items() if accepts_replicas(own) and node not in used), None)
        if target is not None:
            spec = {**replica["spec"], "nodeID": target, "healthyAt": ""}
            send("POST", f"{API}/replicas", {**replica, "metadata": {"name": f"{name}-moved"}, "spec": spec})
    elif new["spec"]["healthyAt"]:
        send("DELETE", f"{API}/replicas/{name}")
    elif send("GET", f"{API}/volumes/{volume}")["metadata"].get("annotations", {}).get("lab/rebuild") != "stalled":
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        send("PUT", f"{API}/replicas/{name}-moved", {**new, "spec": {**new["spec"], "healthyAt": now}})


def reconcile(send):
    nodes = {node["metadata"]["name"]: node for node in send("GET", "/api/v1/nodes")["items"]}
    pods = send("GET", "/api/v1/namespaces/longhorn-system/pods?labelSelector=app%3Dlonghorn-manager")["items"]
    managed = {pod["spec"]["nodeName"] for pod in pods if is_ready(pod)} & set(nodes)
    replicas = send("GET", f"{API}/replicas")["items"]
    known = {own["metadata"]["name"]: own for own in send("GET", f"{API}/nodes")["items"]}
    for name in managed - set(known):
        disk = {"path": "/var/lib/longhorn/", "allowScheduling": True, "storageReserved": 30 * GIB}
        spec = {"name": name, "allowScheduling": True, "disks": {"default-disk": disk}}
        send("POST", f"{API}/nodes", {"apiVersion": "longhorn.io/v1beta2", "kind": "Node", "metadata": {"name": name}, "spec": spec})
    for name, own in known.items():
        status = status_of(own, nodes.get(name), name in managed, [one for one in replicas if one["spec"]["nodeID"] == name])
        if own.get("status") != status:
            send("PUT", f"{API}/nodes/{name}", {**own, "status": status})
    evicting = {name for name, own in known.items() if own["spec"].get("evictionRequested") and name in managed}
    for replica in replicas:
        if replica["spec"]["nodeID"] in evicting and replica["spec"]["healthyAt"] and not replica["spec"]["failedAt"]:
            evict(send, replica, replicas, known)


def main():
    send = connect(sys.argv[1])
    while True:
        try:
            reconcile(send)
        except OSError as error:
            print(error, flush=True)
        time.sleep(1)


main()
