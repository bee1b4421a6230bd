import type { z } from 'zod';
import { adoptEntries } from './adopt.ts';
import { appEntries } from './app.ts';
import { fleetEntries } from './fleet.ts';
import { hostVerificationEntries } from './host-verification.ts';
import { hostsEntries } from './hosts.ts';
import { logEntries } from './log.ts';
import { loginKeyEntries } from './login-key.ts';
import { runSettingsEntries } from './run-settings.ts';
import { runsEntries } from './runs.ts';
import { sitesEntries } from './sites.ts';
import { terminalsEntries } from './terminals.ts';
import { topologyEntries } from './topology.ts';
import { vaultEntries } from './vault.ts';

/** The API between the main process and its front ends. Preload, handlers and client are derived from it. */
export const contract = {
  ...adoptEntries,
  ...appEntries,
  ...hostVerificationEntries,
  ...fleetEntries,
  ...logEntries,
  ...loginKeyEntries,
  ...hostsEntries,
  ...runsEntries,
  ...runSettingsEntries,
  ...topologyEntries,
  ...terminalsEntries,
  ...sitesEntries,
  ...vaultEntries,
} as const;

export type Contract = typeof contract;
export type EntryName = keyof Contract;

export type CallName = { [N in EntryName]: Contract[N]['kind'] extends 'stream' ? never : N }[EntryName];

export type StreamName = Exclude<EntryName, CallName>;

/** The input that a caller passes. */
export type InputOf<N extends EntryName> = z.input<Contract[N]['input']>;

/** The input that a handler receives, with defaults applied. */
export type ParsedInputOf<N extends EntryName> = z.output<Contract[N]['input']>;

export type OutputOf<N extends CallName> = z.output<Contract[N]['output']>;

export type ItemOf<N extends StreamName> = z.output<Contract[N]['item']>;

export function isEntryName(name: string): name is EntryName {
  return Object.hasOwn(contract, name);
}
