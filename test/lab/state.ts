import { readFile, rename, writeFile } from 'node:fs/promises';
import { z } from 'zod';
import { type HostPaths, hostPaths, type LabPaths } from './paths.ts';

const hostSchema = z.object({
  name: z.string(),
  role: z.enum(['server', 'agent', 'bare', 'jump']),
  /** The address that other hosts use. Behind a jump host, the laptop cannot reach it. */
  address: z.string(),
  /** Only a jump host is in both networks. */
  innerAddress: z.string().optional(),
  port: z.number(),
  diskMib: z.number().optional(),
  hostKeys: z.array(z.object({ type: z.string(), fingerprint: z.string(), publicKey: z.string() })),
  cut: z.boolean(),
  mbit: z.number().optional(),
});
/** One host as the lab remembers it. `mbit` is a speed limit, `cut` a pulled cable. */
export type HostState = z.infer<typeof hostSchema>;

const labSchema = z.object({
  name: z.string(),
  base: z.string(),
  /** The X of 10.77.X.0/24 and, behind a jump host, 10.78.X.0/24. */
  subnet: z.number(),
  keyPath: z.string(),
  /** The same key, encrypted with `passwords.key`. */
  sealedKeyPath: z.string(),
  passwords: z.object({ worded: z.string(), asking: z.string(), key: z.string() }),
  hosts: z.array(hostSchema),
});
export type LabState = z.infer<typeof labSchema>;

/** Reads a lab's state; undefined if there is no such lab. @throws Error if the file does not parse. */
export async function readLabState(paths: LabPaths): Promise<LabState | undefined> {
  let text: string;
  try {
    text = await readFile(paths.stateFile, 'utf8');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw error;
  }
  return labSchema.parse(JSON.parse(text));
}

/** Writes a lab's state atomically. */
export async function writeLabState(paths: LabPaths, state: LabState): Promise<void> {
  const next = `${paths.stateFile}.next`;
  await writeFile(next, `${JSON.stringify(state, undefined, 2)}\n`, { mode: 0o600 });
  await rename(next, paths.stateFile);
}

/** A host with its lab and the paths of both. */
export interface HostInLab {
  readonly paths: LabPaths;
  readonly lab: LabState;
  readonly host: HostState;
  readonly own: HostPaths;
}

/**
 * Finds a host of a lab by name.
 * @throws Error naming the hosts there are.
 */
export function hostInLab(paths: LabPaths, lab: LabState, name: string): HostInLab {
  const host = lab.hosts.find((candidate) => candidate.name === name);
  if (host === undefined) {
    const names = lab.hosts.map((candidate) => candidate.name).join(', ');
    throw new Error(`Lab "${lab.name}" has no host "${name}"; it has ${names}.`);
  }
  return { paths, lab, host, own: hostPaths(paths, name) };
}
