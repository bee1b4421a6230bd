# A stand-in for Longhorn 1.12: its resources, its manager pods, and the rules of its admission webhook. longhorn.py is the controller.
apiVersion: v1
kind: Namespace
metadata: {name: longhorn-system}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: nodes.longhorn.io}
spec:
  group: longhorn.io
  scope: Namespaced
  names: {plural: nodes, kind: Node, shortNames: [lhn]}
  versions: [{name: v1beta2, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: replicas.longhorn.io}
spec:
  group: longhorn.io
  scope: Namespaced
  names: {plural: replicas, kind: Replica, shortNames: [lhr]}
  versions: [{name: v1beta2, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: volumes.longhorn.io}
spec:
  group: longhorn.io
  scope: Namespaced
  names: {plural: volumes, kind: Volume, shortNames: [lhv]}
  versions: [{name: v1beta2, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: longhorn-manager, namespace: longhorn-system}
spec:
  selector: {matchLabels: {app: longhorn-manager}}
  template:
    metadata: {labels: {app: longhorn-manager}}
    spec:
      containers: [{name: longhorn-manager, image: "rancher/mirrored-pause:3.6"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: validator.longhorn.io}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [longhorn.io], apiVersions: [v1beta2], operations: [DELETE], resources: [nodes]}]
  validations:
    - expression: >-
        !oldObject.spec.allowScheduling
        && oldObject.status.conditions.exists(c, c.reason == 'KubernetesNodeGone' || c.reason == 'ManagerPodMissing')
        && oldObject.status.diskStatus.all(d, size(oldObject.status.diskStatus[d].scheduledReplica) == 0)
      message: could not delete a node that is up, is schedulable or has replicas
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: validator.longhorn.io}
spec: {policyName: validator.longhorn.io, validationActions: [Deny]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: eviction.longhorn.io}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [longhorn.io], apiVersions: [v1beta2], operations: [UPDATE], resources: [nodes]}]
  validations:
    - expression: "!(object.spec.allowScheduling && has(object.spec.evictionRequested) && object.spec.evictionRequested)"
      message: only a node that allows no scheduling can be evicted
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: eviction.longhorn.io}
spec: {policyName: eviction.longhorn.io, validationActions: [Deny]}
