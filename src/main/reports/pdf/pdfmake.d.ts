import 'pdfmake';

declare module 'pdfmake' {
  /** pdfmake's in-memory file system, which its types for Node omit. */
  export const virtualfs: { writeFileSync(name: string, content: Buffer): void };
}
