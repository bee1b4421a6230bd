/** Names of the images in each archive of a release. The stand-in uses some of them (`flavour.py`). */

/** Holds the programs of an RKE2 node. */
export function rke2Runtime(version: string): string {
  return `rancher/rke2-runtime:${imageTag(version)}`;
}

/** The other images that every RKE2 node needs. */
export function rke2Core(version: string): readonly string[] {
  return [
    `rancher/hardened-kubernetes:${imageTag(version)}`,
    'rancher/hardened-etcd:v3.6.4',
    'rancher/hardened-coredns:v1.13.2',
    'rancher/hardened-k8s-metrics-server:v0.8.0',
    'rancher/klipper-helm:v0.9.10',
    'rancher/mirrored-pause:3.6',
  ];
}

/** RKE2's images per network; each is an archive of its own, and canal is in the combined one too. */
export const rke2Networks = {
  canal: ['rancher/hardened-calico:v3.31.2', 'rancher/hardened-flannel:v0.27.4'],
  cilium: ['rancher/mirrored-cilium-cilium:v1.18.4', 'rancher/mirrored-cilium-operator-generic:v1.18.4'],
  calico: ['rancher/mirrored-calico-node:v3.31.2', 'rancher/mirrored-calico-kube-controllers:v3.31.2'],
} as const satisfies Readonly<Record<string, readonly string[]>>;

/** K3s' images. The program carries its own binaries, so none of them is needed to start. */
export const k3sImages: readonly string[] = [
  'rancher/mirrored-coredns-coredns:1.13.2',
  'rancher/klipper-helm:v0.9.10',
  'rancher/klipper-lb:v0.4.13',
  'rancher/local-path-provisioner:v0.0.32',
  'rancher/mirrored-metrics-server:v0.8.0',
  'rancher/mirrored-pause:3.6',
];

/** A version as an image tag, which has no plus sign. */
function imageTag(version: string): string {
  return version.replaceAll('+', '-');
}

/** The release's list of references, one a line. */
export function listText(images: readonly string[]): string {
  return images.map((image) => `docker.io/${image}\n`).join('');
}
