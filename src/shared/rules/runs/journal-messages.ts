/**
 * A known journal message. RKE2 and K3s share the supervisor code, so their messages are the same.
 * - `fatal` needs a change by the user.
 * - `crash` and `unreachable` may resolve themselves. They are shown as the reason for a wait, with their fix.
 * - `waiting` also appears briefly in a healthy start, where its fix would do harm. It is explained only once it persists.
 * - `noise` appears in every healthy start. It is shown if there is nothing better, unless it is logged as a warning or error.
 * - `harmless` also appears in every healthy start, but says nothing about the wait. It is never shown.
 */
export interface JournalMessage {
  readonly id: string;
  readonly kind: 'fatal' | 'crash' | 'unreachable' | 'waiting' | 'noise' | 'harmless';
  readonly pattern: RegExp;
  readonly meaning: string;
  readonly fix: string;
}

type Row = readonly [id: string, pattern: RegExp, meaning: string, fix: string];

const tokens: readonly Row[] = [
  [
    'ca-hash-mismatch',
    /token CA hash does not match the Cluster CA certificate hash/i,
    'The join token is for a different cluster than the one at the join address.',
    'Check that the join address points to this cluster (a load balancer may still point to an old server). Or reset the node and join it with the current token.',
  ],
  [
    'token-missing',
    /token must not be empty|--token is required/i,
    'The node was started without a join token.',
    'Start a new run to write the token to the configuration.',
  ],
  [
    'token-malformed',
    /invalid token CA hash length|invalid token format|invalid token:/i,
    'The join token has an invalid format.',
    'Copy the complete token from the file server/token on the initial server, then start a new run.',
  ],
  [
    'token-forbidden',
    /server-bootstrap: 403 Forbidden|\/v1-(?:rke2|k3s)\/\S*: 403 Forbidden/i,
    'The cluster rejected the token: an agent token was used on a server.',
    'Join servers with the server token.',
  ],
  [
    'token-wrong',
    /\/v1-(?:rke2|k3s)\/(?!readyz)\S*: 401 Unauthorized|not authorized to (?:join|access)|(?:configuration from server|bootstrap cluster data): not authorized/i,
    'The cluster rejected the join token: its password is wrong.',
    'Compare the token with the file server/token on the initial server, then start a new run.',
  ],
  [
    'token-differs-from-data',
    /bootstrap data already found and encrypted with different token/i,
    'The token does not match the one this cluster was created with.',
    'Restore the original token. It also encrypts the certificate authorities in etcd, so you cannot replace it by editing the configuration.',
  ],
  [
    'no-bootstrap-data',
    /no bootstrap data found in datastore/i,
    "The datastore has no certificates for this token: the server's first start was interrupted, or the token was changed.",
    'If this server has never run, uninstall it (roll back the run) and install again. Otherwise, restore the original token.',
  ],
  [
    'api-port',
    /failed to get CA certs: Unauthorized/i,
    'The join address leads to the Kubernetes API (port 6443) instead of the RKE2 supervisor (port 9345).',
    'Check that the load balancer forwards port 9345 to port 9345 of the servers, and that the node joins on that port.',
  ],
  [
    'scheme',
    /only https:\/\/ URLs are supported/i,
    'The server URL in the configuration does not start with https://.',
    'Correct the join address (apiAddress) in the site file.',
  ],
];

const identity: readonly Row[] = [
  [
    'duplicate-etcd-name',
    /duplicate node name found, please use a unique name/i,
    'Another etcd member of this cluster already has this name.',
    'Rename the host, or remove the old server with this name from the cluster first.',
  ],
  [
    'node-password',
    /Node password rejected|unable to verify password for node .* hash does not match/i,
    'The cluster has a different node password for this name: the host was reinstalled, or two hosts have the same name.',
    'Delete the old node (`kubectl delete node NAME`) or rename the host, then join it again.',
  ],
  [
    'ip-changed',
    /this server is (?:a )?not a member of the etcd cluster/i,
    "The server's address differs from its address in etcd.",
    "Restore the host's previous address, or remove the server from the cluster and join it again.",
  ],
  [
    'removed-member',
    /this node has been removed from the cluster|tombstone file has been detected/i,
    'This server was removed from etcd but still has its old data.',
    'Uninstall RKE2 or K3s from this host, then join it again.',
  ],
  [
    'settings-differ',
    /critical configuration (?:value )?mismatch/i,
    'A setting that must match on all servers differs on this one (for example a CIDR, the DNS address or the cluster domain).',
    "Compare this server's configuration with the initial server's, then start a new run.",
  ],
  [
    'disk-newer',
    /newer than datastore and could cause a cluster outage/i,
    'Files on this server are newer than their copies in the datastore: the clock was changed, or the cluster was restored.',
    'Check the clocks of all servers. Then move away the files named in the journal line and restart the service.',
  ],
];

const host: readonly Row[] = [
  [
    'no-default-route',
    /no default routes? found|unable to find suitable network address|failed to find default route/i,
    'The host has no default route, so the node cannot select an address.',
    'Add a default route. At an air-gapped site, a dummy interface with a persistent route is enough.',
  ],
  [
    'memory-cgroup',
    /failed to find memory cgroup/i,
    'The memory cgroup controller is disabled. Containers need it.',
    'On a Raspberry Pi, append "cgroup_memory=1 cgroup_enable=memory" to the existing line in cmdline.txt, then reboot.',
  ],
  [
    'cis-preparation',
    /invalid kernel parameter value|missing required: (?:user|group)/i,
    'The hardening profile requires kernel parameters or a user that the host does not have.',
    'Set the parameters and create the user named in the journal line, or remove the profile setting.',
  ],
  [
    'permission-denied',
    /(?:fork\/exec|exec) \S+: (?:permission denied|operation not permitted)/i,
    'The host does not allow programs to run from the data directory.',
    'Mount the data directory without noexec. If fapolicyd or SELinux is active, install its rules for RKE2 or K3s.',
  ],
  [
    'selinux',
    /process is not running in context 'container_runtime_t'/i,
    'SELinux support is enabled, but the SELinux policy for RKE2 or K3s is not installed.',
    'Install the rke2-selinux or k3s-selinux package on the host.',
  ],
  [
    'port-taken',
    /bind: address already in use/i,
    'A required port is in use by another program.',
    'Stop the program that listens on the port named in the journal line.',
  ],
  [
    'disk-full',
    /no space left on device|mvcc: database space exceeded/i,
    'The disk is full, or etcd has reached its space quota.',
    'Free up space in the data directory, then restart the service.',
  ],
  [
    'runtime-image',
    /failed to get runtime image/i,
    'The images for this version are not on the node, and no registry provides them.',
    'Check that the bundle has the image archive for exactly this version, then start a new run.',
  ],
];

const certificates: readonly Row[] = [
  [
    'clock',
    /x509: certificate has expired or is not yet valid/i,
    "A certificate has expired or is not yet valid, according to the host's clock.",
    'Compare the clocks of the hosts (chrony). If they agree, the certificate has expired: rotate it.',
  ],
  [
    'certificate-name',
    /x509: certificate is valid for .*, not /i,
    "The join address is not in the server's certificate.",
    'Add the address to tlsSans in the site file, then start a new run.',
  ],
  [
    'tls-in-between',
    /doesn't contain any IP SANs|CA cert validation failed.*(?:x509|tls:)/i,
    'A proxy between the node and the server terminates TLS, or a different program answers at the join address.',
    'Set the load balancer to TCP passthrough (no TLS termination), and check that the address points to the supervisor port.',
  ],
];

const crashes: readonly Row[] = [
  [
    'component-exits',
    // The cloud controller can lose a race at startup several times, and then recovers (k3s-io/k3s#7328).
    /Shutdown request received: (?!.*cloud-controller-manager).*exited/i,
    'The service keeps restarting because a Kubernetes component exits.',
    "Check the extra flags of the component named in the journal line. Its own error is earlier in the node's journal.",
  ],
];

const unreachable: readonly Row[] = [
  [
    // Agents connect through a load balancer on their own host, which hides the real error.
    'no-answer',
    /failed to get CA certs: .*(?:127\.0\.0\.1|\[::1\]):\d+\/cacerts.*(?:EOF|connection reset by peer)/i,
    'The node gets no answer from the join address.',
    'Check that its name resolves on the node, that the server is running, and that no firewall blocks the port.',
  ],
  [
    'server-unreachable',
    /(?:failed to get CA certs|failed to validate connection to cluster).*(?:connection refused|no route to host|i\/o timeout|network is unreachable|deadline exceeded|Client\.Timeout)/i,
    'The node cannot reach the join address.',
    'Check that the initial server is running and that no firewall blocks the port named in the journal line.',
  ],
  [
    'name-unknown',
    /(?:CA certs|connection to cluster).*no such host/i,
    'The node cannot resolve the name of the join address.',
    'Add the name to DNS or to /etc/hosts on the node, or use an IP address.',
  ],
];

const waiting: readonly Row[] = [
  [
    // RKE2 restarts its kubelet every 5 seconds, and the unit keeps running.
    'kubelet-exits',
    /^Kubelet exited: /,
    'The kubelet keeps exiting.',
    "Check the kubelet's extra flags and the node's labels. Its own error is in the node's journal, or in agent/logs/kubelet.log in the data directory.",
  ],
  [
    'too-many-files',
    /too many open files|failed to create fsnotify watcher/i,
    "The host's limit on file watches is too low.",
    'Raise fs.inotify.max_user_instances to 8192.',
  ],
  [
    'learner-first',
    /too many learner members in cluster|Waiting for other members to finish joining etcd/i,
    'Another server is still joining etcd. Only one can join at a time.',
    'Wait until that server is a voter.',
  ],
  [
    'api-never-ready',
    /failed to wait for API server to become ready|Failed to get request handlers from apiserver/i,
    'The API server did not become ready in time. The usual cause is a slow disk during image import.',
    "The service restarts automatically. If it keeps failing, check the disk and the API server's log.",
  ],
  [
    'slow-disk',
    /apply request took too long|slow fdatasync/i,
    'The disk is too slow for etcd.',
    'Move the data directory to an SSD. SD cards and network file systems are too slow.',
  ],
  [
    'image-missing',
    /^(?!.*-image\.txt).*(?:failed to get sandbox image|ErrImagePull|ImagePullBackOff|failed to pull image)/i,
    'An image is missing on the node and cannot be pulled.',
    'Check that the bundle has all image archives for this version and this CNI.',
  ],
  [
    'no-quorum',
    /etcdserver: no leader|etcdserver: request timed out|etcd cluster is unavailable or misconfigured/i,
    'etcd has no leader: too few members are reachable.',
    'Start the other servers. If they are lost, restore the cluster from a snapshot.',
  ],
];

const harmless = [
  'not running in CIS mode',
  'no cached certificate available for preload',
  'Host resolv\\.conf includes loopback',
  'Failed to load kernel module nft',
  'Failed to set sysctl',
  'runtime core not ready',
  'Failed to check local etcd status for learner management',
  'Failed to list nodes with etcd role',
  'rejected connection on client endpoint',
  'failed to find remote peer in cluster',
  'simple token is not cryptographically signed',
  'addrConn.createTransport failed to connect',
  'failed to check if we have separate container filesystem',
];

const noise = [
  'Waiting for etcd server to become available',
  'Waiting for API server to become available',
  'Failed to test etcd connection',
  'remote error: tls: bad certificate',
  'Waiting to retrieve agent configuration; server is not ready',
  'Waiting to retrieve kube-proxy configuration; server is not ready',
  'Waiting for cri connection',
  'Waiting for control-plane node agent startup',
  'Waiting for containerd startup',
  'Container for etcd (?:not found|is not ready)',
  'Unknown flag --\\S+ found in config\\.yaml, skipping',
  'Error encountered while importing \\S+-image\\.txt',
  'Cluster CA certificate is not trusted by the host CA bundle, but the token does not include a CA hash',
];

function rows(kind: JournalMessage['kind'], table: readonly Row[]): readonly JournalMessage[] {
  return table.map(([id, pattern, meaning, fix]) => ({ id, kind, pattern, meaning, fix }));
}

function normalRows(kind: 'harmless' | 'noise', patterns: readonly string[]): readonly JournalMessage[] {
  return rows(
    kind,
    patterns.map((text, index) => [
      `${kind}-${index + 1}`,
      new RegExp(text, 'i'),
      'Normal during startup.',
      '',
    ]),
  );
}

/**
 * The first match wins. Noise comes last, because a line such as "Waiting to retrieve agent configuration; server is not ready:
 * Node password rejected" has its real cause after the noise. Harmless lines come first, because they may quote a temporary error.
 */
export const journalMessages: readonly JournalMessage[] = [
  ...normalRows('harmless', harmless),
  ...rows('fatal', [...tokens, ...identity, ...certificates, ...host]),
  ...rows('crash', crashes),
  ...rows('unreachable', unreachable),
  ...rows('waiting', waiting),
  ...normalRows('noise', noise),
];
