import type { HostFacts } from '../../../shared/model/facts.ts';
import { isPodInterface } from '../../../shared/rules/hosts/addresses.ts';
import type { Sections } from './probe.ts';

/** Interfaces created by container networks. They do not identify the host. */
const containerInterface =
  /^(lo|veth|cali|cilium|lxc|flannel|cni|docker|br-|virbr|kube-|tunl|vxlan|nodelocaldns)/;

/** Parses lines of ip(8): `2: eth0    inet 10.0.0.5/24 brd … scope global eth0 …`. */
export function parseAddresses(sections: Sections): HostFacts['addresses'] {
  const mtus = new Map(
    sections.lines('links').map((line) => {
      const [, name, mtu] = /^\d+:\s+([^\s@:]+).*? mtu (\d{1,6}) /.exec(line) ?? [];
      return [name, Number(mtu)];
    }),
  );
  return sections.lines('addresses').flatMap((line) => {
    const [, name, family, address, prefix] =
      /^\d+:\s+([^\s@]+)\S*\s+(inet6?)\s+([0-9a-fA-F.:]+)(?:\/(\d+))?/.exec(line) ?? [];
    if (name === undefined || address === undefined || name === 'lo' || / scope link\b/.test(line)) return [];
    const bits = Number(prefix ?? (family === 'inet' ? 32 : 128));
    return [{ interface: name, address, prefix: bits, ...(mtus.has(name) && { mtu: mtus.get(name) }) }];
  });
}

export function parseMacAddresses(sections: Sections): string[] {
  const macs = sections.lines('links').flatMap((line) => {
    const name = /^\d+:\s+([^\s@:]+)/.exec(line)?.[1];
    const mac = /link\/ether\s+([0-9a-f:]{17})/i.exec(line)?.[1];
    return name === undefined || mac === undefined || containerInterface.test(name)
      ? []
      : [mac.toLowerCase()];
  });
  return [...new Set(macs)];
}

/** A router may have thousands. */
const MAX_ROUTES = 200;

/** Parses lines of ip(8): `10.8.0.0/16 via 10.0.0.1 dev eth0 …`. Routes that the kernel derives from an address are not repeated. */
export function parseRoutes(sections: Sections): NonNullable<HostFacts['routes']> {
  const routes = sections.lines('routes').flatMap((line) => {
    const [, address, prefix, name] = /^([0-9a-f.:]+)(\/\d+)? (?:.* )?dev (\S+)/.exec(line) ?? [];
    if (
      address === undefined ||
      name === undefined ||
      isPodInterface(name) ||
      line.includes(' proto kernel ')
    )
      return [];
    return [{ network: `${address}${prefix ?? (address.includes(':') ? '/128' : '/32')}`, interface: name }];
  });
  return routes.slice(0, MAX_ROUTES);
}

/** The first default route, as ip(8) prints it. */
export function parseDefaultRoute(sections: Sections): string | null {
  return (
    sections
      .lines('routes')
      .find((line) => line.startsWith('default'))
      ?.trim() ?? null
  );
}

/** If the only name server is the stub of systemd-resolved, returns its upstream servers. */
export function parseNameservers(sections: Sections): string[] {
  const own = nameserversIn(sections.lines('resolv'));
  const upstream = nameserversIn(sections.lines('upstream'));
  const onlyStub = own.length > 0 && own.every((address) => /^127\.0\.0\.5[34]$/.test(address));
  return onlyStub && upstream.length > 0 ? upstream : own;
}

function nameserversIn(lines: readonly string[]): string[] {
  return lines.flatMap((line) => /^\s*nameserver\s+(\S+)/.exec(line)?.[1] ?? []);
}

/** Parses lines of ss(8): `tcp LISTEN 0 128 0.0.0.0:22 0.0.0.0:* users:(("sshd",pid=1,fd=3))`. Only root sees process names. */
export function parseListeners(sections: Sections): HostFacts['listeners'] {
  const seen = new Set<string>();
  return sections.lines('listeners').flatMap((line) => {
    const [kind = '', , , , local = ''] = line.trim().split(/\s+/);
    const [, address, port] = /^(.*):(\d+)$/.exec(local) ?? [];
    if ((kind !== 'tcp' && kind !== 'udp') || address === undefined || port === undefined) return [];
    const name = /users:\(\("((?:[^"\\]|\\.)*)"/.exec(line)?.[1] ?? null;
    const plain = address.replace(/%[^\]]*(?=\]?$)/, '').replace(/^\[|\]$/g, '');
    const key = `${kind} ${plain} ${port} ${name}`;
    if (seen.has(key)) return [];
    seen.add(key);
    return [{ protocol: kind, address: plain, port: Number(port), process: name }];
  });
}
