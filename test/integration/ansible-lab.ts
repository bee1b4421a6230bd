import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packagesDirectory } from '../../scripts/pack-ansible.ts';
import { createPlaybookRunner } from '../../src/main/ansible/playbook-runner.ts';
import { systemClock } from '../../src/main/platform/clock.ts';
import type { HostTarget } from '../../src/main/ports/host-target.ts';
import type { Hosts } from '../../src/main/ports/hosts.ts';
import type { PlaybookHost, PlaybookRunner } from '../../src/main/ports/playbook-runner.ts';
import { createHosts } from '../../src/main/remote/create-hosts.ts';
import type { Credential } from '../../src/shared/model/credential.ts';
import type { Node } from '../../src/shared/model/node.ts';
import type { Lab, LabHost } from '../lab/lab.ts';
import { aCredential, aNode } from '../support/ansible-fixtures.ts';
import { memoryHostKeys, memoryVault } from '../support/remote-harness.ts';

export const playbooksDirectory = join(import.meta.dirname, '..', '..', 'playbooks');

/** Everything a test needs to run playbooks on a lab's hosts. */
export interface AnsibleHarness {
  readonly runner: PlaybookRunner;
  readonly hosts: Hosts;
  /** Secrets by `kind/id`; tests add to it. */
  readonly secrets: Map<string, string>;
  /** Size in bytes of each file that was sent to a host. */
  readonly uploads: number[];
  readonly host: (name: string, credential?: Credential) => PlaybookHost;
  dispose(): Promise<void>;
}

/** A runner with secrets and host keys in memory, on the hosts of `lab`. */
export async function openAnsibleHarness(lab: Lab): Promise<AnsibleHarness> {
  const secrets = new Map([['credential-key/cred-1', await readFile(lab.keyPath, 'utf8')]]);
  const vault = memoryVault(secrets);
  const hosts = createHosts({
    vault,
    hostKeys: memoryHostKeys(),
    decider: { confirm: async () => true },
    clock: systemClock,
  });
  const uploads: number[] = [];
  const writer: Hosts['writer'] = async (ctx, target) => {
    const real = await hosts.writer(ctx, target);
    return {
      ...real,
      upload: (sending, request) => {
        uploads.push(request.sizeBytes);
        return real.upload(sending, request);
      },
    };
  };
  return {
    runner: createPlaybookRunner({
      packagesDirectory,
      hosts: { writer },
      redact: (text) => vault.redact(text),
    }),
    hosts,
    secrets,
    uploads,
    host: (name, credential = aCredential()) => playbookHost(lab, name, credential),
    dispose: () => hosts.close(),
  };
}

/** A lab host as the runner expects it, behind the jump host if the lab has one. */
function playbookHost(lab: Lab, name: string, credential: Credential): PlaybookHost {
  const host = lab.host(name);
  const jumpHost = lab.hosts.find(({ role }) => role === 'jump');
  const jump = jumpHost === undefined ? null : targetOf(jumpHost, credential, null);
  return { node: nodeOf(host), target: targetOf(host, credential, jump) };
}

function nodeOf(host: LabHost): Node {
  const role = host.role === 'server' ? 'server' : 'agent';
  return aNode(host.name, { internalIp: host.address, role, isInitial: host.name === 'server-1' });
}

function targetOf(host: LabHost, credential: Credential, jump: HostTarget | null): HostTarget {
  const { id } = nodeOf(host);
  return { nodeId: id, name: host.name, address: host.address, port: host.port, credential, jump };
}
