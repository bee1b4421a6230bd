import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { extractText, getDocumentProxy, getMeta } from 'unpdf';
import { describe, expect, it } from 'vitest';
import { families } from '../../../src/main/reports/pdf/fonts.ts';
import { createReportRenderer } from '../../../src/main/reports/report-renderer.ts';
import { doneRun, noRedaction, stoppedRun } from './sample-run.ts';

const renderer = createReportRenderer();

async function read(pdf: Uint8Array): Promise<string> {
  const document = await getDocumentProxy(new Uint8Array(pdf));
  const { text } = await extractText(document, { mergePages: true });
  return text.replace(/\s+/g, ' ');
}

/** Removes white space, because line breaks depend on the page layout. */
const squeeze = (text: string) => text.replace(/\s+/g, '');

const entities: Readonly<Record<string, string>> = {
  '&quot;': '"',
  '&#39;': "'",
  '&lt;': '<',
  '&gt;': '>',
  '&amp;': '&',
};

describe('the PDF report', () => {
  it('contains every text of the HTML report', async () => {
    const input = stoppedRun();
    const text = squeeze(await read(await renderer.runPdf(input, noRedaction)));
    const [, body = ''] = renderer.run(input, noRedaction).html.split('<main>');
    const texts = body
      .replace(/<span aria-hidden="true">.<\/span>/g, '')
      .split(/<[^>]*>/)
      .map((part) => squeeze(part.replace(/&(?:quot|#39|lt|gt|amp);/g, (entity) => entities[entity] ?? '')))
      .filter((part) => part !== '');
    expect(texts.length).toBeGreaterThan(80);
    for (const part of texts) expect(text).toContain(part);
  });

  it('is reproducible and has a title', async () => {
    const [one, other] = [
      await renderer.runPdf(doneRun(), noRedaction),
      await renderer.runPdf(doneRun(), noRedaction),
    ];
    expect(Buffer.compare(one, other)).toBe(0);
    expect((await getMeta(await getDocumentProxy(new Uint8Array(one)))).info).toMatchObject({
      Title: 'Apply km7',
      Language: 'en',
    });
  });

  it('fetches, runs and links nothing', async () => {
    const input = stoppedRun();
    const text = 'https://evil.example/ javascript:alert(1) [x](http://evil)';
    const bytes = await renderer.runPdf({ ...input, site: { ...input.site, notes: text } }, noRedaction);
    expect(await read(bytes)).toContain('javascript:alert(1)');
    expect(Buffer.from(bytes).toString('latin1')).not.toMatch(
      /\/(JavaScript|JS|OpenAction|AA|URI|Launch|EmbeddedFile|SubmitForm|Annots)\b/,
    );
  });

  it('redacts secrets before drawing', async () => {
    const input = stoppedRun();
    const site = { ...input.site, notes: 'the password is hunter2' };
    const text = await read(
      await renderer.runPdf({ ...input, site }, (value) => value.replaceAll('hunter2', '[redacted]')),
    );
    expect(text).toContain('the password is [redacted]');
  });

  it('draws other alphabets, and shows invisible or unsupported characters as code points', async () => {
    const input = stoppedRun();
    const notes = 'Łódź Ωμέγα Жук a\u202eb\u0000c\u001b[31m 日本';
    const text = await read(await renderer.runPdf({ ...input, site: { ...input.site, notes } }, noRedaction));
    expect(squeeze(text)).toContain(
      squeeze('Łódź Ωμέγα Жук a[U+202E]b[U+0000]c[U+001B][31m [U+65E5][U+672C]'),
    );
  });

  it('draws every pair of ASCII characters in host output', async () => {
    const input = stoppedRun();
    const letters = Array.from({ length: 95 }, (_, index) => String.fromCharCode(32 + index));
    const pairs = letters.flatMap((one) => letters.map((other) => `${one}${other}`));
    const detail = pairs.reduce((all, pair, at) => `${all}${at % 24 === 0 ? '\n' : ' '}${pair}`, '');
    const error = {
      code: 'node-failed' as const,
      message: 'It => stopped -> here',
      retryable: false,
      detail,
    };
    const text = squeeze(
      await read(await renderer.runPdf({ ...input, run: { ...input.run, error } }, noRedaction)),
    );
    // The page footer can fall between two lines. `toContain` would print both long texts on failure.
    const body = text.replace(/GeneratedbyMuster.*?run-1\.\d\/\d/g, '');
    expect(body.includes(squeeze(detail))).toBe(true);
  });

  it('keeps the first 50 notes, and says how many are omitted', async () => {
    const input = stoppedRun();
    const [step] = input.steps;
    if (step === undefined) throw new Error('the sample has no step');
    const steps = Array.from({ length: 80 }, (_, index) => {
      const error = {
        code: 'node-failed' as const,
        message: `failure ${index} of them`,
        retryable: false,
        detail: `said ${index} of them`,
      };
      return { ...step, output: null, status: 'failed' as const, error };
    });
    const text = await read(
      await renderer.runPdf({ ...input, steps, run: { ...input.run, error: null } }, noRedaction),
    );
    expect(text).toContain('said 49 of them');
    expect(text).not.toContain('said 50 of them');
    expect(text).toContain('30 more entries in this section');
  });

  it('wraps text whose spaces do not allow a line break', async () => {
    const input = stoppedRun();
    const detail = Array.from({ length: 200 }, (_, index) => `.file${index}`).join(' ');
    const error = { code: 'node-failed' as const, message: 'It stopped.', retryable: false, detail };
    const text = squeeze(
      await read(await renderer.runPdf({ ...input, run: { ...input.run, error } }, noRedaction)),
    );
    expect(text.includes(squeeze(detail))).toBe(true);
  });

  it('keeps a very long word within the page', async () => {
    const input = stoppedRun();
    const name = 'x'.repeat(253);
    const nodes = input.nodes.map((node) => ({ ...node, hostname: name }));
    const document = await getDocumentProxy(
      new Uint8Array(await renderer.runPdf({ ...input, nodes }, noRedaction)),
    );
    for (let number = 1; number <= document.numPages; number += 1) {
      const { items } = await (await document.getPage(number)).getTextContent();
      for (const item of items) {
        if ('transform' in item) expect(item.transform[4] + item.width).toBeLessThanOrEqual(596);
      }
    }
  });

  it('keeps the failed rows of a long table, and says how many rows are omitted', async () => {
    const input = stoppedRun();
    const [step] = input.steps;
    if (step === undefined) throw new Error('the sample has no step');
    const steps = Array.from({ length: 1000 }, (_, index) => ({
      ...step,
      output: `host ${index}`,
      status: index === 999 ? ('failed' as const) : ('done' as const),
    }));
    const text = await read(await renderer.runPdf({ ...input, steps }, noRedaction));
    expect(text).toContain('host 198');
    expect(text).not.toContain('host 199');
    expect(text).toContain('host 999');
    expect(text).toContain('800 more rows of this table');
  });
});

it('the PDF fonts are the same as those of the app', async () => {
  const root = join(import.meta.dirname, '../../..');
  const files = Object.values(families).flatMap(({ normal, bold }) => [normal, bold]);
  for (const file of files) {
    const family = /^(charis-sil|cabin|jetbrains-mono)/.exec(file)?.[0] ?? '';
    const [shipped, known] = await Promise.all([
      readFile(join(root, 'resources/report-faces', file)),
      readFile(join(root, 'node_modules/@fontsource', family, 'files', file)),
    ]);
    expect(Buffer.compare(shipped, known), file).toBe(0);
  }
});
