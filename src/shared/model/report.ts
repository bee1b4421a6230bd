import { z } from 'zod';

/** All formats have the same content. */
export const reportFormatSchema = z.enum(['html', 'markdown', 'pdf']);
export type ReportFormat = z.infer<typeof reportFormatSchema>;

export const reportFiles: Readonly<
  Record<ReportFormat, { readonly extension: string; readonly mediaType: string }>
> = {
  html: { extension: 'html', mediaType: 'text/html' },
  markdown: { extension: 'md', mediaType: 'text/markdown' },
  pdf: { extension: 'pdf', mediaType: 'application/pdf' },
};
