import { rootContext } from '../../src/main/platform/call-context.ts';
import { prepareDesktop } from './machine.ts';

// biome-ignore lint/style/noDefaultExport: Playwright calls the default export.
export default async function setup(): Promise<void> {
  const problem = await prepareDesktop(
    rootContext({ progress: ({ text }) => process.stdout.write(`${text}\n`) }),
  );
  if (problem !== undefined) throw new Error(problem);
}
