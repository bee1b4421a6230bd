import { z } from 'zod';
import { MusterError } from '../../shared/model/error.ts';
import { stuckPlaybookFix } from '../../shared/rules/hosts/playbooks.ts';
import type { TaskEvent } from '../ports/playbook-runner.ts';

/** Ansible puts the role's name before the task's. */
const task = z.string().transform((name) => name.replace(/^\w+ : /, ''));
/** One line from the launcher or from its callback plugin. */
const eventSchema = z.discriminatedUnion('event', [
  z.object({
    event: z.enum(['started', 'skipped', 'ok', 'changed']),
    task,
    warnings: z.array(z.string()).default([]),
  }),
  z.object({ event: z.literal('diff'), diff: z.string() }),
  z.object({
    event: z.literal('failed'),
    task,
    message: z.string(),
    rc: z.number().nullable(),
    output: z.string(),
  }),
  z.object({ event: z.literal('exit'), code: z.number(), output: z.string() }),
  z.object({ event: z.enum(['accepted', 'busy', 'lost']) }),
]);
type JobEvent = z.infer<typeof eventSchema>;

/** A host is untrusted, and could send events without end. A playbook sends a few kilobytes. */
const MAX_STREAM_BYTES = 4 * 1024 * 1024;
const MAX_DETAIL = 4000;

export interface JobEventsOptions {
  readonly host: string;
  readonly playbook: string;
  readonly redact: (text: string) => string;
  readonly onTask: (event: Omit<TaskEvent, 'nodeId'>) => void;
}

/** The events of one playbook on one host, over any number of connections. */
export class JobEvents {
  /** Events received so far. */
  count = 0;
  /** Tasks that changed the host. */
  changed = 0;
  /** Undefined while the playbook runs, null if it succeeded. */
  error: MusterError | null | undefined;
  readonly #options: JobEventsOptions;
  #bytes = 0;
  #diff = '';
  #ranTasks = false;
  #failure: MusterError | undefined;

  constructor(options: JobEventsOptions) {
    this.#options = options;
  }

  /** Reads the output of one connection; an incomplete last line is dropped. The function throws `ansible-failed` for invalid output. */
  reader(): (chunk: Buffer) => void {
    let rest = '';
    return (chunk) => {
      this.#bytes += chunk.length;
      if (this.#bytes > MAX_STREAM_BYTES) throw this.#invalid('more than 4 MiB of events');
      // The launcher escapes everything beyond ASCII, so a chunk never ends inside a character.
      const [first = '', ...others] = chunk.toString('latin1').split('\n');
      const lines = [rest + first, ...others];
      rest = lines.pop() ?? '';
      for (const line of lines) this.#accept(this.#parse(line));
    };
  }

  #parse(line: string): JobEvent {
    const { redact } = this.#options;
    try {
      return eventSchema.parse(
        JSON.parse(line, (key, value: unknown) =>
          typeof value === 'string' && key !== 'event' ? redact(value) : value,
        ),
      );
    } catch {
      throw this.#invalid(redact(line).slice(0, 500));
    }
  }

  #invalid(detail: string): MusterError {
    return new MusterError('ansible-failed', `Ansible on ${this.#options.host} sent invalid output.`, {
      fix: 'Check that /run on the host has free space, then try again.',
      detail,
    });
  }

  #accept(event: JobEvent): void {
    const { host, playbook, onTask } = this.#options;
    this.count += 1;
    if (event.event === 'diff') this.#diff += event.diff;
    else if (event.event === 'failed') {
      this.#failure = taskError(host, event);
      onTask({ task: event.task, outcome: 'failed', message: this.#failure.message });
    } else if ('task' in event) {
      this.#ranTasks = true;
      if (event.event === 'changed') this.changed += 1;
      this.#report(event);
    } else if (event.event === 'exit') this.error = this.#exitError(event);
    else if (event.event === 'busy') {
      this.error = new MusterError('run-locked', `Another playbook is still running on ${host}.`, {
        fix: stuckPlaybookFix(host),
        retryable: true,
      });
    } else if (event.event === 'lost') {
      this.error = new MusterError(
        'ansible-failed',
        `Playbook ${playbook} on ${host} did not finish: it was killed, or the host rebooted.`,
        {
          fix: 'Check the journal of the host, then try again. Completed steps are not repeated.',
          retryable: true,
        },
      );
    }
  }

  #report({ task, event, warnings }: Extract<JobEvent, { warnings: unknown }>): void {
    this.#options.onTask({
      task,
      outcome: event,
      ...(this.#diff !== '' && { diff: this.#diff }),
      ...(warnings.length > 0 && { warnings }),
    });
    this.#diff = '';
  }

  /** Ansible also exits with 0 if no play matched the host. */
  #exitError({ code, output }: Extract<JobEvent, { event: 'exit' }>): MusterError | null {
    if (code === 0 && this.#ranTasks) return null;
    if (this.#failure !== undefined) return this.#failure;
    const { host, playbook } = this.#options;
    const reason =
      /^(?:ERROR[!:]|\[ERROR\]:) (.*)$/m.exec(output)?.[1] ??
      (code === 0 ? 'no task applies to this host' : `exit code ${code}`);
    return new MusterError('ansible-failed', `Ansible could not run ${playbook} on ${host}: ${reason}`, {
      fix: 'Check the output below and the Python installation on the host, then try again.',
      detail: output.slice(-MAX_DETAIL),
    });
  }
}

function taskError(host: string, failed: Extract<JobEvent, { event: 'failed' }>): MusterError {
  const evidence = `task: ${failed.task}\n${failed.message}\n${failed.output}`.trimEnd();
  const detail = evidence.slice(-MAX_DETAIL);
  if (evidence.includes('No space left on device')) {
    return new MusterError('disk-full', `A file system on ${host} is full.`, {
      fix: 'Free some space on the host, then try again.',
      detail,
    });
  }
  const exit = failed.rc === null ? '' : ` (exit code ${failed.rc})`;
  const [reason] = failed.message.trim().split('\n', 1);
  return new MusterError('node-failed', `"${failed.task}" failed on ${host}${exit}: ${reason}`, { detail });
}
