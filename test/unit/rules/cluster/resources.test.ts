import { describe, expect, it } from 'vitest';
import { parseQuantity, requestedBy } from '../../../../src/shared/rules/cluster/resources.ts';

describe('parseQuantity', () => {
  it.each([
    ['250m', 0.25],
    ['2', 2],
    ['1.5Gi', 1.5 * 2 ** 30],
    ['129M', 129e6],
    ['12e6', 12e6],
    ['1E', 1e18],
    ['', null],
    ['1GB', null],
    ['1e999', null],
  ])('reads %j as %j', (text, value) => expect(parseQuantity(text)).toBe(value));
});

describe('requestedBy', () => {
  const web = { containers: [{ cpu: 0.1 }, { cpu: 0.2 }, {}], initContainers: [], pod: {}, overhead: {} };
  const sidecar = { cpu: 0.05, isSidecar: true };
  const setup = { cpu: 1, isSidecar: false };
  it.each([
    ['adds up containers', {}, 300],
    ['adds a sidecar', { initContainers: [sidecar] }, 350],
    ['takes a larger init container instead', { initContainers: [setup, sidecar] }, 1000],
    ['adds the sidecars that start before an init container', { initContainers: [sidecar, setup] }, 1050],
    [
      "prefers the pod's own request, and adds the overhead",
      { pod: { cpu: 2 }, overhead: { cpu: 0.25 } },
      2250,
    ],
  ])('%s', (_name, more, cpuMillis) => {
    expect(requestedBy({ ...web, ...more })).toEqual({ cpuMillis, memoryBytes: 0, pods: 1 });
  });
});
