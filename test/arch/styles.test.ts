import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { allFiles } from './source-files.ts';

const root = join(import.meta.dirname, '..', '..');

/** The features whose stylesheets use a class on its own, which affects the whole app. */
function ownersOfClasses(
  stylesheets: readonly (readonly [path: string, css: string])[],
): Map<string, Set<string>> {
  const owners = new Map<string, Set<string>>();
  for (const [path, css] of stylesheets) {
    const room = /^src\/renderer\/(features\/[^/]+|[^/]+)/.exec(path)?.[1] ?? path;
    const selectors = css.replace(/\/\*[\s\S]*?\*\//g, '').match(/[^{}]+(?=\{)/g) ?? [];
    for (const selector of selectors.flatMap((list) => list.split(','))) {
      const name = /^\.([a-z][\w-]*)(:[\w-]+(\([^)]*\))?)*$/.exec(selector.trim())?.[1];
      if (name !== undefined) owners.set(name, (owners.get(name) ?? new Set()).add(room));
    }
  }
  return owners;
}

function shared(stylesheets: readonly (readonly [path: string, css: string])[]): string[] {
  return [...ownersOfClasses(stylesheets)]
    .filter(([, rooms]) => rooms.size > 1)
    .map(([name, rooms]) => `.${name}: ${[...rooms].toSorted().join(', ')}`);
}

describe('stylesheets', () => {
  it('share no class names between features, because all stylesheets are global', () => {
    const stylesheets = allFiles('src/renderer').filter((path) => path.endsWith('.css'));
    expect(stylesheets.length).toBeGreaterThan(15);
    expect(shared(stylesheets.map((path) => [path, readFileSync(join(root, path), 'utf8')]))).toEqual([]);
  });

  it('have no animation with reduced motion', () => {
    const stylesheets = allFiles('src/renderer').filter((path) => path.endsWith('.css'));
    const moving = stylesheets.map((path) => [path, readFileSync(join(root, path), 'utf8')] as const);
    const ignoreReducedMotion = moving.filter(
      ([, css]) => /\b(transition|animation):/.test(css) && !css.includes('prefers-reduced-motion: reduce'),
    );
    expect(ignoreReducedMotion.map(([path]) => path)).toEqual([]);
  });

  it('define no unused token', () => {
    const sources = allFiles('src/renderer').filter((path) => /\.(css|tsx?)$/.test(path));
    const all = sources.map((path) => readFileSync(join(root, path), 'utf8')).join('\n');
    const tokens = readFileSync(join(root, 'src/renderer/ui/tokens.css'), 'utf8').match(/--[\w-]+(?=:)/g);
    expect([...new Set(tokens)].filter((token) => !all.includes(`var(${token}`))).toEqual([]);
  });

  it('detect a shared class name', () => {
    const stylesheets = [
      ['src/renderer/features/fleet/a.css', '.own { top: 0 } .card, .foot:hover { top: 0 }'],
      [
        'src/renderer/features/topology/b.css',
        '@media (x) { .foot { top: 0 } } /* .card { */ .card b { top: 0 }',
      ],
      ['src/renderer/ui/c.css', '.base { top: 0 } .base > .own { top: 0 }'],
    ] as const;
    expect(shared(stylesheets)).toEqual(['.foot: features/fleet, features/topology']);
  });
});
