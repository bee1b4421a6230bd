import { join } from 'node:path';
import { expect, vi } from 'vitest';
import type { Document } from 'yaml';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, siteFor } from './cli-lab.ts';
import type { CrashLocation } from './crash-trigger.ts';
import { etcdOn } from './etcd-on-host.ts';
import type { CliResult, MusterCli } from './muster-cli.ts';

export interface Topology {
  /** The first is the initial server. */
  readonly servers: readonly string[];
  readonly agents: readonly string[];
  /** Hosts that the file does not list at all. All others without a role are spare hosts. */
  readonly omit?: readonly string[];
  readonly edit?: (file: Document) => void;
}

interface Options {
  readonly name: string;
  readonly distribution: 'k3s' | 'rke2';
  readonly hosts: { readonly servers: number; readonly agents: number };
  /** A server that stays for the whole test. kubectl and the client run on it. */
  readonly anchor: string;
}

export const IMAGE = 'rancher/mirrored-pause:3.6';
const SERVICE_IP = '10.43.0.80';

/** There is no budget, so a drain evicts both pods at once. They must keep serving until their replacements are ready, even on a busy machine. */
const workload = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - {weight: 100, preference: {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [HOST]}]}}
      containers:
        - name: web
          image: "${IMAGE}"
          args: [serve, "8080"]
          readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}
          lifecycle: {preStop: {sleep: {seconds: 12}}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {clusterIP: ${SERVICE_IP}, selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}
`;

/** A cluster on lab hosts, for tests that change it. */
export class RunningCluster {
  readonly lab: Lab;
  readonly cli: MusterCli;
  readonly #options: Pick<Options, 'distribution' | 'anchor'>;

  constructor(lab: Lab, cli: MusterCli, options: Pick<Options, 'distribution' | 'anchor'>) {
    this.lab = lab;
    this.cli = cli;
    this.#options = options;
  }

  static async install(options: Options, topology: Topology): Promise<RunningCluster> {
    const lab = await createLab({ name: options.name, ...options.hosts });
    const cluster = new RunningCluster(lab, await cliFor(lab), options);
    await cluster.muster('up', await cluster.site(topology));
    return cluster;
  }

  static async remove(name: string, cluster: RunningCluster | undefined): Promise<void> {
    await cluster?.cli.dispose();
    await removeLab(name);
  }

  /** Writes the site file. @returns its path. */
  site({ servers, agents, omit = [], edit }: Topology, cli = this.cli): Promise<string> {
    return siteFor(this.lab, cli, {
      distribution: this.#options.distribution,
      user: 'keyed',
      edit: (file) => {
        const roles = servers.map((name, index) => [name, index === 0 ? { initial: true } : {}]);
        file.setIn(['clusters', 'edge', 'servers'], Object.fromEntries(roles));
        file.setIn(['clusters', 'edge', 'agents'], agents);
        for (const { name } of this.lab.hosts) file.setIn(['hosts', name, 'credential'], 'engineer');
        for (const name of omit) file.deleteIn(['hosts', name]);
        edit?.(file);
      },
    });
  }

  /** Runs a command that must succeed. @returns its output. */
  muster(...words: readonly string[]): Promise<string> {
    return this.exitsWith(0, ...words);
  }

  async exitsWith(code: number, ...words: readonly string[]): Promise<string> {
    const result = await this.cli.run(words);
    expect(result.code, `muster ${words.join(' ')}\n${textOf(result).slice(-6000)}`).toBe(code);
    return textOf(result);
  }

  /** Runs a command that must die at the crash point. */
  async killAt(place: CrashLocation, ...words: readonly string[]): Promise<void> {
    const entry = join(import.meta.dirname, 'crashing-cli.ts');
    const result = await this.cli.run(words, { entry, env: { MUSTER_TEST_CRASH: place } });
    expect(result.stderr, textOf(result).slice(-6000)).toContain('killed at');
  }

  rollBack(): Promise<string> {
    return this.muster('rollback', 'edge', '--yes', 'edge');
  }

  async kubectl(words: string): Promise<string> {
    const { anchor, distribution } = this.#options;
    return (
      await this.lab.sh(anchor, `${distribution} kubectl --cache-dir=/tmp/kubectl-cache ${words}`)
    ).trim();
  }

  async apply(objects: string): Promise<void> {
    await this.kubectl(`apply -f - <<'END'\n${objects}\nEND`);
  }

  /** Such as `agent-1 Ready` and `server-1 Ready server`, then the members of etcd. A cordon shows as `SchedulingDisabled`. */
  async state(): Promise<readonly string[]> {
    const { anchor, distribution } = this.#options;
    const rows = (await this.kubectl('get nodes --no-headers')).split('\n').map((row) => row.split(/\s+/));
    const members = await etcdOn(this.lab, anchor, `/var/lib/rancher/${distribution}`).members();
    return [
      ...rows.map(
        ([name, status, roles]) => `${name} ${status}${roles?.includes('control-plane') ? ' server' : ''}`,
      ),
      ...members.map(({ name, isLearner }) => `${isLearner ? 'learner' : 'voter'} ${name.slice(0, -9)}`),
    ].toSorted();
  }

  /** Exactly these nodes are in the cluster, Ready and uncordoned, and exactly these servers vote. */
  async expectMembers({ servers, agents }: Topology): Promise<void> {
    const expected = [
      ...agents.map((name) => `${name} Ready`),
      ...servers.flatMap((name) => [`${name} Ready server`, `voter ${name}`]),
    ];
    await expect.poll(() => this.state(), { timeout: 30_000 }).toEqual(expected.toSorted());
  }

  configOf(host: string): Promise<string> {
    return this.lab.sh(host, `cat /etc/rancher/${this.#options.distribution}/config.yaml`);
  }

  /** systemd's id of the current start of a host's service. */
  async startOf(host: string): Promise<string> {
    const ids = await this.lab.sh(
      host,
      'systemctl show -p InvocationID --value k3s k3s-agent rke2-server rke2-agent',
    );
    return ids.trim();
  }

  /** Runs both pods of the workload on this host. They move when it is drained. */
  async runWorkloadOn(host: string): Promise<void> {
    await this.kubectl('delete deployment web --ignore-not-found --cascade=foreground');
    await this.apply(workload.replace('HOST', host));
    await this.kubectl('rollout status deployment/web --timeout 180s');
    await vi.waitFor(async () => expect(await this.workloadNodes()).toEqual([host, host]), {
      timeout: 60_000,
      interval: 500,
    });
  }

  async workloadNodes(): Promise<readonly string[]> {
    return (await this.kubectl('get pods -l app=web -o jsonpath={.items[*].spec.nodeName}')).split(' ');
  }

  /** Sends requests to the workload's Service while `work` runs, and expects an answer to each. */
  async whileServing(work: () => Promise<unknown>): Promise<void> {
    const sh = (line: string) => this.lab.sh(this.#options.anchor, line);
    const request = `curl -sf -m 10 -o /dev/null http://${SERVICE_IP}/`;
    await sh(`for try in $(seq 60); do ${request} -m 1 && break; sleep 0.5; done; : > /run/requests`);
    await sh(
      `systemd-run -q --collect --unit client sh -c 'while :; do ${request} && echo ok || echo failed $(date); sleep 0.3; done >> /run/requests'`,
    );
    try {
      await work();
    } finally {
      await sh('systemctl stop client');
    }
    expect(new Set((await sh('cat /run/requests')).trim().split('\n'))).toEqual(new Set(['ok']));
  }
}

function textOf({ stdout, stderr }: CliResult): string {
  return stdout + stderr;
}
