import { expect, it } from 'vitest';
import { describeFixes, hostFixes } from '../../../../src/shared/rules/cluster/host-fixes.ts';
import { clusterRow, nodeRow } from '../../../support/descriptions.ts';
import { sampleFacts } from '../../../support/site-samples.ts';

const swap = { paths: ['/swapfile'], fitsInMemory: true };
const installed = [{ distribution: 'rke2' as const, version: 'v1.36.4+rke2r1', paths: [], units: [] }];

it.each([
  ['disables swap on a new host', {}, 'pending', ['disable swap on /swapfile']],
  ['leaves swap on if the site file says so', { keepSwap: true }, 'pending', []],
  ['never disables swap under running pods', {}, 'active', []],
] as const)('%s', (_name, settings, status, expected) => {
  const facts = { ...sampleFacts(), swap, installed: status === 'active' ? installed : [] };
  const fixes = hostFixes(clusterRow(settings), nodeRow('a1', 'agent', { status }), facts);
  expect(describeFixes(fixes)).toEqual(expected);
});
