import { describe, expect, it } from 'vitest';
import { findingSchema } from '../../../../src/shared/model/finding.ts';
import {
  checkPreflight,
  isBlocked,
  preflightRules,
} from '../../../../src/shared/rules/preflight/preflight.ts';
import { checkTopology } from '../../../support/check-topology.ts';
import { goodCluster, goodHost, goodInput, problems } from './samples.ts';

describe('preflightRules', () => {
  it('gives each rule a unique number', () => {
    const numbers = preflightRules.map(({ number }) => number);
    expect(new Set(numbers).size).toBe(numbers.length);
    for (const number of numbers) expect(number).toMatch(/^F[123]\d\d$/);
  });

  it('reserves F301 to F349 for bundle verification', () => {
    const taken = preflightRules
      .map(({ number }) => Number(number.slice(1)))
      .filter((number) => number > 300 && number < 350);
    expect(taken).toEqual([]);
  });

  it('has a title and a full-sentence reason for each rule', () => {
    for (const rule of preflightRules) {
      expect(rule.title).toMatch(/^\S.*[^.]$/);
      expect(rule.why).toMatch(/^[A-Za-z].*\.$/);
    }
  });

  it('has numbers that never change their meaning', () => {
    const table = Object.fromEntries(preflightRules.map(({ number, title }) => [number, title]));
    expect(table).toMatchInlineSnapshot(`
      {
        "F101": "SSH login works",
        "F102": "The login has root access",
        "F103": "Python is supported",
        "F104": "Required programs are installed",
        "F110": "systemd",
        "F111": "Tested operating system",
        "F112": "Supported architecture",
        "F113": "The memory cgroup is enabled",
        "F114": "Kernel modules are loaded",
        "F115": "fapolicyd is not active",
        "F116": "SELinux",
        "F120": "Enough CPUs",
        "F121": "Enough memory",
        "F122": "Enough disk space",
        "F123": "Programs can run where they are installed",
        "F124": "The data directory is on a local disk",
        "F125": "The data directory has no other files",
        "F126": "Only root can change the data directory",
        "F127": "All directories are writable",
        "F128": "All directories have free space and inodes",
        "F129": "The file system of each directory is known",
        "F130": "Required ports are free",
        "F131": "A default route exists",
        "F132": "The address is assigned to the host",
        "F133": "No firewall is active",
        "F134": "nm-cloud-setup is not active",
        "F135": "Pods have a usable name server",
        "F136": "Host clocks are in sync",
        "F137": "The laptop's clock is in sync with the hosts",
        "F138": "Host networks do not overlap with cluster networks",
        "F139": "The host has the IP versions of the cluster networks",
        "F140": "Machine IDs are unique",
        "F141": "MAC addresses are unique",
        "F142": "Hostnames match the site file",
        "F143": "No earlier installation",
        "F144": "The hosts belong to at most one cluster",
        "F155": "The pod network uses the interface with the node's address",
        "F156": "All hosts have the same MTU",
        "F157": "The ports of the ingress and of NodePort services are free",
        "F159": "The site's HelmChartConfig keeps the interface of the pod network",
        "F160": "The files that the settings name exist",
        "F161": "The users that the settings need exist",
        "F162": "Kernel parameters match the settings",
        "F163": "Swap is off",
        "F164": "The install overwrites no file",
        "F165": "The listed packages are installed",
        "F201": "Exactly one initial server",
        "F202": "Recommended number of servers",
        "F203": "Names are unique",
        "F204": "Addresses are unique",
        "F205": "Node names are valid",
        "F206": "Networks do not overlap",
        "F207": "clusterDns is in the service network",
        "F208": "The join address does not depend on one server",
        "F209": "The version and CNI are supported",
        "F210": "Node labels are allowed",
        "F212": "Registries are exempt from the proxy",
        "F213": "The pod network is large enough",
        "F350": "A bundle is available",
        "F351": "The bundle has the right version",
        "F352": "The bundle is complete for these hosts",
      }
    `);
  });
});

describe('checkPreflight', () => {
  it('finds no problems in a valid cluster', () => {
    expect(problems(goodInput())).toEqual([]);
  });

  it('gives one ok finding for each rule that passes', () => {
    const findings = checkPreflight(goodInput());
    expect(findings).toHaveLength(preflightRules.length);
    expect(findings.every(({ severity }) => severity === 'ok')).toBe(true);
    expect(findings.find(({ rule }) => rule === 'F101')?.fact).toBe('SSH login works: 4 hosts');
    expect(isBlocked(findings)).toBe(false);
  });

  it('gives findings that match the schema', () => {
    const broken = goodHost(2, { facts: { cpus: 1, defaultRoute: null, python: null } });
    for (const finding of checkPreflight(goodInput({ nodes: [goodHost(1), broken], bundle: null }))) {
      expect(findingSchema.safeParse(finding).success).toBe(true);
      expect(finding.fix.length > 0).toBe(finding.severity !== 'ok');
    }
  });

  it('reports only F101 for an unreachable host, and checks the others', () => {
    const error = {
      code: 'host-unreachable' as const,
      message: 'server-2 does not answer.',
      fix: ['Switch it on.'],
      retryable: true,
    };
    const unreachable = { ...goodHost(2), facts: null, error };
    const input = goodInput({ nodes: [goodHost(1), unreachable, goodHost(3), goodHost(4)] });
    expect(problems(input)).toEqual(['F101 block server-2']);
    const finding = checkPreflight(input).find(({ rule }) => rule === 'F101');
    expect(finding).toMatchObject({ fact: 'server-2 does not answer.', fix: ['Switch it on.'] });
  });

  it('has a fix even for an unreachable host without a reason', () => {
    const unreachable = { ...goodHost(2), facts: null };
    const finding = checkPreflight(goodInput({ nodes: [goodHost(1), unreachable] })).find(
      ({ rule }) => rule === 'F101',
    );
    expect(finding?.fix).toHaveLength(1);
  });

  it('gives no ok finding for rules without input', () => {
    const unreachable = { ...goodHost(1), facts: null };
    const passed = checkPreflight(goodInput({ nodes: [unreachable], bundle: null })).filter(
      ({ severity }) => severity === 'ok',
    );
    expect(passed.every(({ rule }) => rule.startsWith('F2'))).toBe(true);
  });

  it('is deterministic', () => {
    const input = goodInput({ nodes: [goodHost(1, { facts: { clockSkewMs: 9000 } }), goodHost(2)] });
    expect(checkPreflight(input)).toEqual(checkPreflight(input));
  });
});

describe('checkTopology', () => {
  it('needs no facts', () => {
    const nodes = goodInput().nodes.map(({ node }) => node);
    const findings = checkTopology(goodCluster(), nodes);
    expect(findings.every(({ rule, severity }) => rule.startsWith('F2') && severity === 'ok')).toBe(true);
  });

  it('blocks a cluster without nodes', () => {
    expect(isBlocked(checkTopology(goodCluster(), []))).toBe(true);
  });
});
