import { describe, expect, it } from 'vitest';
import type { HostTarget } from '../../../../src/main/ports/host-target.ts';
import { connectionLost } from '../../../../src/main/remote/ssh/errors.ts';
import { errorCodeSchema, toWireError } from '../../../../src/shared/model/error.ts';
import type { Finding } from '../../../../src/shared/model/finding.ts';
import { unreachableHosts } from '../../../../src/shared/rules/hosts/unreachable.ts';
import { mayExist } from '../../../../src/shared/rules/preflight/membership.ts';
import { quickFixForError, quickFixForFinding } from '../../../../src/shared/rules/runs/quick-fix.ts';
import { nodeRow } from '../../../support/descriptions.ts';

const finding = (rule: string, kind: Finding['subject']['kind'] = 'node'): Finding => ({
  rule,
  severity: 'block',
  subject: { kind, name: 'km7-a1' },
  fact: '',
  why: '',
  fix: [],
});

describe('quick fixes', () => {
  it.each([
    ['F101', 'contact'],
    ['F132', 'host'],
    ['F201', 'topology'],
    ['F202', 'topology'],
    ['F204', 'topology'],
    ['F210', 'host'],
  ])('offers a fix for %s: %s', (rule, kind) => {
    expect(quickFixForFinding(finding(rule), ['km7-a1', 'km7-a2'])?.kind).toBe(kind);
  });

  it('offers none for problems on a host or in a bundle, or if no host is named', () => {
    for (const rule of ['F103', 'F120', 'F133', 'F143', 'F301', 'F352', 'F999'])
      expect(quickFixForFinding(finding(rule), ['km7-a1'])).toBeNull();
    expect(quickFixForFinding(finding('F132', 'cluster'), ['km7'])).toBeNull();
    expect(quickFixForFinding(finding('F101'), [])).toBeNull();
  });

  it('names every host that has the finding', () => {
    expect(quickFixForFinding(finding('F101'), ['a', 'b'])).toEqual({ kind: 'contact', hosts: ['a', 'b'] });
  });

  it('offers a fix for host key, login, unreachable host and sudo errors', () => {
    const kinds = errorCodeSchema.options.flatMap((code) => {
      const quickFix = quickFixForError({ code }, 'km7-a1');
      return quickFix === null ? [] : [`${code} ${quickFix.kind}`];
    });
    expect(kinds).toEqual([
      'host-key-changed contact',
      'host-key-unknown contact',
      'host-login contact',
      'host-unreachable without',
      'sudo secrets',
    ]);
    expect(quickFixForError({ code: 'host-login' }, null)).toBeNull();
  });
});

it('offers to confirm a new cluster only if the fix of the error has that step', () => {
  const code = 'preflight-blocked';
  const { fix } = mayExist('edge', ['s2']);
  expect(quickFixForError({ code, fix }, 's1')).toEqual({ kind: 'new-cluster' });
  expect(quickFixForError({ code, fix: ['Start s2.', { action: 'resume' }] }, 's1')).toBeNull();
});

it('offers to skip the unreachable host, not the host whose step contacted it', () => {
  const agent = { name: 'a1', address: '10.0.0.51', port: 22, jump: null } as HostTarget;
  const error = toWireError(connectionLost(agent, 'running a script'));
  expect(quickFixForError(error, 's1')).toEqual({ kind: 'without', hosts: ['a1'] });
  const step = { status: 'failed', nodeId: nodeRow('s1', 'server').id, error } as const;
  expect(unreachableHosts([step], () => 's1')).toEqual(['a1']);
});
