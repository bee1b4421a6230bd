import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { siteFileJsonSchema } from '../../../src/main/site-file/schema/site-file-schema.ts';
import { renderSiteFile } from '../../../src/main/site-file/site-file-codec.ts';
import { checkTopology } from '../../support/check-topology.ts';
import { descriptionOf } from './sample-file.ts';

const folder = new URL('../../../resources/examples/', import.meta.url);
const names = readdirSync(folder).filter((name) => name.endsWith('.yaml'));

function withoutComments(text: string): string {
  return text.replace(/^#.*\n/gm, '');
}

describe('the examples', () => {
  it('all exist', () => {
    expect(names).toEqual([
      'jump-host.yaml',
      'raspberry-k3s.yaml',
      'single-k3s.yaml',
      'three-servers-two-agents-rke2.yaml',
    ]);
  });

  it.each(names)('%s survives a round trip byte for byte, except for comments', (name) => {
    const text = readFileSync(new URL(name, folder), 'utf8');
    expect(renderSiteFile(descriptionOf(text))).toBe(withoutComments(text));
  });

  it.each(names)('%s refers to the schema and describes a cluster without problems', (name) => {
    const text = readFileSync(new URL(name, folder), 'utf8');
    expect(text.split('\n', 1)[0]).toBe('# yaml-language-server: $schema=../schema/site-v1.schema.json');
    const { clusters, nodes } = descriptionOf(text);
    for (const cluster of clusters) {
      const own = nodes.filter(({ clusterId }) => clusterId === cluster.id);
      expect(checkTopology(cluster, own).filter(({ severity }) => severity !== 'ok')).toEqual([]);
    }
  });
});

describe('the published schema', () => {
  const published = readFileSync(
    new URL('../../../resources/schema/site-v1.schema.json', import.meta.url),
    'utf8',
  );

  it('is up to date (node scripts/publish-site-schema.ts)', () => {
    expect(published).toBe(siteFileJsonSchema());
  });

  it('refuses unknown keys at every level', () => {
    const open: string[] = [];
    const visit = (value: unknown, path: string) => {
      if (value === null || typeof value !== 'object') return;
      if ('properties' in value && !('additionalProperties' in value)) open.push(path);
      for (const [key, inner] of Object.entries(value)) visit(inner, `${path}/${key}`);
    };
    visit(JSON.parse(published), '');
    expect(open).toEqual([]);
  });

  it('accepts the site file in the README', () => {
    const readme = readFileSync(new URL('../../../README.md', import.meta.url), 'utf8');
    const [, text = ''] = /```yaml\n([\s\S]*?)```/.exec(readme) ?? [];
    const { clusters, nodes } = descriptionOf(text);
    expect(clusters.map(({ name }) => name)).toEqual(['harbour']);
    const [cluster] = clusters;
    const findings = cluster === undefined ? [] : checkTopology(cluster, nodes);
    expect(findings.filter(({ severity }) => severity === 'block')).toEqual([]);
  });
});
