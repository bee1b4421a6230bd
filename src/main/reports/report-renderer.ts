import type { Document, ReportRenderer } from '../ports/reports.ts';
import { toHtml } from './html.ts';
import { toMarkdown } from './markdown.ts';
import type { Page } from './page.ts';
import { mapTexts } from './page.ts';
import { preflightPage } from './preflight-report.ts';
import { runPage } from './run-report.ts';

/** The same input always gives the same bytes. */
export function createReportRenderer(): ReportRenderer {
  return {
    run: (input, redact) => documentOf(mapTexts(runPage(input), redact)),
    preflight: (input, redact) => documentOf(mapTexts(preflightPage(input), redact)),
    runPdf: async (input, redact) => {
      // Loaded on demand, because loading it takes longer than most commands.
      const { toPdf } = await import('./pdf/write-pdf.ts');
      return toPdf(mapTexts(runPage(input), redact), input.madeAt);
    },
  };
}

function documentOf(page: Page): Document {
  return { markdown: toMarkdown(page), html: toHtml(page) };
}
