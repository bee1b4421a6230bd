import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isPair,
  isScalar,
  LineCounter,
  type Node,
  parseDocument,
  visit,
  type YAMLError,
  type YAMLMap,
} from 'yaml';
import type { SiteFileProblem } from '../../ports/site-file.ts';
import {
  keyProblem,
  MAX_DEPTH,
  MAX_FILE_LENGTH,
  MAX_OPEN_BRACKETS,
  maxOpenBrackets,
  type ProblemText,
  tooDeep,
  valueProblem,
} from '../schema/plain-values.ts';
import { MAX_PROBLEMS } from '../site-problem.ts';
import { problemAt, type YamlFile } from './positions.ts';

export type DocumentReading =
  | { readonly ok: true; readonly file: YamlFile }
  | { readonly ok: false; readonly problems: readonly SiteFileProblem[] };

function rejectFile(fileName: string, message: string, fix: string): DocumentReading {
  return { ok: false, problems: [{ file: fileName, line: 1, column: 1, message, fix }] };
}

/** Rejects input that is too large, binary, empty or too deeply nested, before it reaches the parser. */
function checkRawText(text: string, fileName: string): DocumentReading | null {
  if (text.length > MAX_FILE_LENGTH) {
    const fix = 'Check that this is the site file. Move large values to separate files.';
    return rejectFile(fileName, `The file has more than ${MAX_FILE_LENGTH / 1024} thousand characters.`, fix);
  }
  if (text.includes('\u0000')) {
    return rejectFile(
      fileName,
      'The file contains NUL characters, so it is not UTF-8 text.',
      'Save it as UTF-8.',
    );
  }
  if (text.trim() === '' || text === '\ufeff') {
    return rejectFile(
      fileName,
      'The file is empty.',
      'Start with "muster: 1". See resources/examples for complete files.',
    );
  }
  return maxOpenBrackets(text) > MAX_OPEN_BRACKETS
    ? rejectFile(
        fileName,
        'Brackets are nested too deeply.',
        'Reduce the nesting. A site file needs only a few levels.',
      )
    : null;
}

/** The parser reports an unclosed quote at the end of the file, but the user needs to know where it starts. */
function errorOffset(document: Document.Parsed, error: YAMLError): number {
  const [reported] = error.pos;
  let offset = reported;
  if (error.code !== 'MISSING_CHAR') return offset;
  visit(document, {
    Scalar: (_key, node) => {
      const open = node.type === 'QUOTE_DOUBLE' || node.type === 'QUOTE_SINGLE';
      if (open && node.range && node.range[0] < reported && node.range[1] >= reported) offset = node.range[0];
    },
  });
  return offset;
}

/** Parses one YAML 1.2 document. Accepts a byte order mark and CRLF. */
export function readDocument(text: string, fileName: string): DocumentReading {
  const rejected = checkRawText(text, fileName);
  if (rejected !== null) return rejected;
  const lines = new LineCounter();
  try {
    const document = parseDocument(text, {
      lineCounter: lines,
      prettyErrors: false,
      version: '1.2',
      schema: 'core',
      merge: false,
      // The parser's own check takes quadratic time, so `checkNodes` does it instead.
      uniqueKeys: false,
    });
    const first = [...document.errors, ...document.warnings].slice(0, MAX_PROBLEMS);
    const problems = first.map((error) =>
      problemAt({ lines, fileName }, errorOffset(document, error), explainYamlError(error)),
    );
    if (problems.length > 0) return { ok: false, problems };
    return { ok: true, file: { document, lines, fileName } };
  } catch (error) {
    // The parser is recursive, so thousands of nesting levels overflow the stack.
    if (!(error instanceof RangeError)) throw error;
    return rejectFile(
      fileName,
      'Lines are nested too deeply.',
      'Reduce the nesting. A site file needs only a few levels.',
    );
  }
}

export interface YamlExplanation {
  readonly message: string;
  readonly fix: string;
}

const explanations: Readonly<Record<string, YamlExplanation>> = {
  TAB_AS_INDENT: {
    message: 'This line is indented with a tab.',
    fix: 'Indent with two spaces per level.',
  },
  BAD_INDENT: {
    message: 'This line has the wrong indentation.',
    fix: 'Indent all entries of a map or list by the same number of spaces.',
  },
  MULTILINE_IMPLICIT_KEY: {
    message: 'A name is missing its colon.',
    fix: 'Add a colon after each host, server and cluster name, as in "server-1:".',
  },
  BLOCK_AS_IMPLICIT_KEY: {
    message: 'This line has a second colon where a value is expected.',
    fix: 'Start a new, indented line for the inner key, or put the value in quotes.',
  },
  MISSING_CHAR: {
    message: 'A quote, a bracket or a colon is missing.',
    fix: 'Close every quote and bracket, and put a colon and a space after each key.',
  },
  MULTIPLE_DOCS: {
    message: 'A second document starts here ("---").',
    fix: 'Move it to a separate file. A site file contains one document.',
  },
  BAD_SCALAR_START: {
    message: 'This value starts with a character that is reserved in YAML.',
    fix: 'Put the value in quotes.',
  },
  BAD_DQ_ESCAPE: {
    message: 'A double-quoted string has an invalid backslash escape.',
    fix: 'Use single quotes, or double the backslash.',
  },
  TAG_RESOLVE_FAILED: {
    message: 'YAML tags ("!") are not supported.',
    fix: 'Put the value in quotes.',
  },
  KEY_OVER_1024_CHARS: {
    message: 'A key is longer than 1024 characters.',
    fix: 'Shorten it, or check for a missing quote.',
  },
  BAD_ALIAS: {
    message: 'YAML aliases and anchors ("*", "&") are not supported.',
    fix: 'Replace it with its value, or put it in quotes.',
  },
  BAD_DIRECTIVE: {
    message: 'This line starts with "%", which YAML reads as a directive.',
    fix: 'Remove the line, or put the value in quotes.',
  },
};

/** Never quotes the file's text, because it may contain a secret. */
function explainYamlError(error: Pick<YAMLError, 'code' | 'message'>): YamlExplanation {
  const known = explanations[error.code];
  if (known !== undefined) return known;
  return {
    message: 'This is not valid YAML.',
    fix: 'Check this line and the one before it: indentation, quotes, and a space after each colon and each "-".',
  };
}

function nodeProblem(node: Node): ProblemText | null {
  if (isAlias(node)) {
    return {
      message: 'YAML aliases ("*") are not supported.',
      fix: 'Replace the alias with its value.',
    };
  }
  if (node.anchor !== undefined) {
    return {
      message: 'YAML anchors ("&") are not supported.',
      fix: 'Remove it.',
    };
  }
  if (node.tag !== undefined) {
    return {
      message: 'YAML tags ("!") are not supported.',
      fix: 'Put the value in quotes.',
    };
  }
  return isScalar(node) ? valueProblem(node.value) : null;
}

/** Keys are compared as strings. */
function duplicateKeys(map: YAMLMap): readonly Node[] {
  const seen = new Set<string>();
  return map.items.flatMap(({ key }) => {
    if (!isScalar(key)) return [];
    const text = String(key.value);
    if (seen.has(text)) return [key];
    seen.add(text);
    return [];
  });
}

const duplicateKey: ProblemText = {
  message: 'This key is a duplicate.',
  fix: 'Remove one of the two, or rename it.',
};

/**
 * Rejects YAML that a site file does not need and that could cause problems later: aliases, tags, unusual or duplicate keys,
 * invisible characters, private keys, unsafe numbers and excessive nesting.
 */
export function checkNodes(file: YamlFile): readonly SiteFileProblem[] {
  const problems: SiteFileProblem[] = [];
  const report = (node: unknown, text: ProblemText | null) => {
    if (text !== null) problems.push(problemAt(file, isNode(node) ? (node.range?.[0] ?? 0) : 0, text));
  };
  visit(file.document, (_key, node, path) => {
    if (problems.length >= MAX_PROBLEMS) return visit.BREAK;
    if (path.filter((above) => !isPair(above)).length > MAX_DEPTH) {
      report(node, tooDeep);
      return visit.BREAK;
    }
    if (isMap(node)) for (const key of duplicateKeys(node)) report(key, duplicateKey);
    if (isPair(node)) report(node.key, keyProblem(isScalar(node.key) ? node.key.value : null));
    else if (isNode(node)) report(node, nodeProblem(node));
    return undefined;
  });
  return isMap(file.document.contents) || problems.length > 0 ? problems : [notAMap(file)];
}

function notAMap(file: YamlFile): SiteFileProblem {
  const message = 'The file is not a map of keys and values.';
  return problemAt(file, 0, {
    message,
    fix: 'Start with "muster: 1". See resources/examples for complete files.',
  });
}
