import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { chromium } from '@playwright/test';
import { WebSocket } from 'ws';
import { z } from 'zod';
import { debianChromium } from './browser.ts';

const responseSchema = z.object({
  id: z.number().optional(),
  result: z.record(z.string(), z.unknown()).optional(),
  error: z.object({ message: z.string() }).optional(),
});
const targetSchema = z.object({ targetId: z.string() });
const sessionSchema = z.object({ sessionId: z.string() });
const evaluatedSchema = z.object({
  result: z.object({ value: z.unknown().optional() }),
  exceptionDetails: z.object({ text: z.string() }).optional(),
});

type SendCommand = (method: string, params: object, sessionId?: string) => Promise<unknown>;

/** Chromium without Playwright, which inspects every socket message and would slow a terminal flood down by half. */
export interface CdpBrowser {
  open(url: string): Promise<CdpPage>;
  close(): Promise<void>;
}

/** A page of 1366 × 768, in software rendering. */
export interface CdpPage {
  /** Evaluates and awaits an expression. @throws Error with the page's exception. */
  evaluate(expression: string): Promise<unknown>;
  /** Types into what has the focus; `\n` is Enter. */
  type(text: string): Promise<void>;
  /** Puts the mouse somewhere, CSS pixels. */
  moveMouse(x: number, y: number): Promise<void>;
}

/** Starts Chromium with a temporary profile. */
export async function launchCdpBrowser(): Promise<CdpBrowser> {
  const profile = await mkdtemp(join(tmpdir(), 'muster-chromium-'));
  const path = existsSync(debianChromium) ? debianChromium : chromium.executablePath();
  const child = spawn(
    path,
    [
      '--headless',
      '--no-sandbox',
      '--disable-gpu',
      '--no-first-run',
      '--remote-debugging-port=0',
      '--window-size=1366,768',
      `--user-data-dir=${profile}`,
      'about:blank',
    ],
    { stdio: ['ignore', 'ignore', 'pipe'] },
  );
  const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  const socket = new WebSocket(await endpointIn(child.stderr), { maxPayload: 0 });
  await new Promise((resolve, reject) => socket.once('open', resolve).once('error', reject));
  const send = commandSender(socket);
  return {
    open: async (url) => {
      const { targetId } = targetSchema.parse(await send('Target.createTarget', { url, newWindow: true }));
      const { sessionId } = sessionSchema.parse(
        await send('Target.attachToTarget', { targetId, flatten: true }),
      );
      const size = { width: 1366, height: 768, deviceScaleFactor: 1, mobile: false };
      await send('Emulation.setDeviceMetricsOverride', size, sessionId);
      return pageOf((method, params) => send(method, params, sessionId));
    },
    close: async () => {
      socket.close();
      child.kill();
      await ended;
      await rm(profile, { recursive: true, force: true });
    },
  };
}

function pageOf(send: SendCommand): CdpPage {
  const key = async (one: string) => {
    const named =
      one === '\n'
        ? { key: 'Enter', code: 'Enter', windowsVirtualKeyCode: 13, text: '\r' }
        : { key: one, text: one };
    await send('Input.dispatchKeyEvent', { type: 'keyDown', ...named });
    await send('Input.dispatchKeyEvent', { type: 'keyUp', ...named });
  };
  return {
    evaluate: async (expression) => {
      const response = await send('Runtime.evaluate', {
        expression,
        awaitPromise: true,
        returnByValue: true,
      });
      const { result, exceptionDetails } = evaluatedSchema.parse(response);
      if (exceptionDetails !== undefined)
        throw new Error(`${exceptionDetails.text} in ${expression.slice(0, 200)}`);
      return result.value;
    },
    type: async (text) => {
      for (const one of text) await key(one);
    },
    moveMouse: async (x, y) => {
      await send('Input.dispatchMouseEvent', { type: 'mouseMoved', x, y });
    },
  };
}

/** Reads the DevTools address. */
function endpointIn(stderr: NodeJS.ReadableStream): Promise<string> {
  return new Promise((resolve, reject) => {
    let output = '';
    stderr.on('data', (chunk: Buffer) => {
      output += chunk.toString();
      const endpoint = /DevTools listening on (\S+)/.exec(output)?.[1];
      if (endpoint !== undefined) resolve(endpoint);
    });
    stderr.once('end', () => reject(new Error(`Chromium did not start: ${output.slice(-500)}`)));
  });
}

function commandSender(socket: WebSocket): SendCommand {
  const waiting = new Map<number, { resolve: (result: unknown) => void; reject: (error: Error) => void }>();
  let nextId = 1;
  socket.on('message', (data: Buffer) => {
    const { id, result, error } = responseSchema.parse(JSON.parse(data.toString()));
    const request = id === undefined ? undefined : waiting.get(id);
    if (id === undefined || request === undefined) return;
    waiting.delete(id);
    if (error === undefined) request.resolve(result);
    else request.reject(new Error(error.message));
  });
  socket.on('close', () => {
    for (const { reject } of waiting.values()) reject(new Error('the browser is gone'));
  });
  return (method, params, sessionId) =>
    new Promise((resolve, reject) => {
      const id = nextId++;
      waiting.set(id, { resolve, reject });
      socket.send(JSON.stringify({ id, method, params, ...(sessionId === undefined ? {} : { sessionId }) }));
    });
}
