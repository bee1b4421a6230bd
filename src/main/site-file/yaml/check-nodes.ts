import { isAlias, isMap, isNode, isPair, isScalar, type Node, visit, type YAMLMap } from 'yaml';
import type { SiteFileProblem } from '../../ports/site-file.ts';
import { mostProblems } from '../problems/problem.ts';
import { deepest, keyProblem, tooDeep, valueProblem, type Words } from '../schema/plain-values.ts';
import { problemAt, type ReadFile } from './places.ts';

function nodeProblem(node: Node): Words | null {
  if (isAlias(node)) {
    return {
      message: 'There is a reference ("*") to another part of the file.',
      fix: 'Write the value out.',
    };
  }
  if (node.anchor !== undefined) {
    return {
      message: `There is an anchor ("&") here.`,
      fix: 'Remove it: a site file has no references.',
    };
  }
  if (node.tag !== undefined) {
    return {
      message: 'There is a YAML tag ("!") here, and a site file has none.',
      fix: 'Put the value in quotes.',
    };
  }
  return isScalar(node) ? valueProblem(node.value) : null;
}

/** Keys of a map that were there before, as nodes. YAML keys are equal when their texts are. */
function repeatedKeys(map: YAMLMap): readonly Node[] {
  const seen = new Set<string>();
  return map.items.flatMap(({ key }) => {
    if (!isScalar(key)) return [];
    const text = String(key.value);
    if (seen.has(text)) return [key];
    seen.add(text);
    return [];
  });
}

const repeated: Words = {
  message: 'This key is here for the second time in one map.',
  fix: 'Remove one of the two, or rename it.',
};

/**
 * Looks at every node for what no site file needs and what would surprise somewhere later: references, tags, odd or repeated keys, invisible
 * characters, private keys, numbers that cannot be kept, endless depth.
 */
export function checkNodes(file: ReadFile): readonly SiteFileProblem[] {
  const problems: SiteFileProblem[] = [];
  const report = (node: unknown, words: Words | null) => {
    if (words !== null) problems.push(problemAt(file, isNode(node) ? (node.range?.[0] ?? 0) : 0, words));
  };
  visit(file.document, (_key, node, path) => {
    if (problems.length >= mostProblems) return visit.BREAK;
    if (path.filter((above) => !isPair(above)).length > deepest) {
      report(node, tooDeep);
      return visit.BREAK;
    }
    if (isMap(node)) for (const key of repeatedKeys(node)) report(key, repeated);
    if (isPair(node)) report(node.key, keyProblem(isScalar(node.key) ? node.key.value : null));
    else if (isNode(node)) report(node, nodeProblem(node));
    return undefined;
  });
  return isMap(file.document.contents) || problems.length > 0 ? problems : [notAMap(file)];
}

function notAMap(file: ReadFile): SiteFileProblem {
  const message = 'The file is not a map of keys and values.';
  return problemAt(file, 0, {
    message,
    fix: 'Begin with "muster: 1"; resources/examples has whole files.',
  });
}
