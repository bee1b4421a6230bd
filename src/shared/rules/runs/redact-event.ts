import type { WireError } from '../../model/error.ts';
import type { RunEventBody } from '../../model/event.ts';
import type { Fix, FixStep } from '../../model/fix.ts';

type Redact = (text: string) => string;

/** Redacts the free text of an event. IDs and statuses contain no secrets and must stay unchanged. */
export function redactBody(body: RunEventBody, redact: Redact): RunEventBody {
  switch (body.type) {
    case 'log':
      return { ...body, text: redact(body.text) };
    case 'run':
      return { ...body, error: redactError(body.error, redact) };
    case 'step':
      return {
        ...body,
        waitingFor: redactText(body.waitingFor, redact),
        lastReason: redactText(body.lastReason, redact),
        error: redactError(body.error, redact),
      };
    case 'finding': {
      const { finding } = body;
      return {
        ...body,
        finding: { ...finding, fact: redact(finding.fact), fix: redactFix(finding.fix, redact) },
      };
    }
    case 'phase':
    case 'node':
    case 'cluster':
      return body;
  }
}

export function redactError<T extends WireError | null>(error: T, redact: Redact): T | WireError {
  if (error === null) return error;
  const { message, fix, detail } = error;
  return {
    ...error,
    message: redact(message),
    ...(fix !== undefined && { fix: redactFix(fix, redact) }),
    ...(detail !== undefined && { detail: redact(detail) }),
  };
}

/** Action and command names are fixed values that must still parse, so they are not redacted. */
export function redactFix(fix: Fix, redact: Redact): Fix {
  return fix.map((step): FixStep => {
    if (typeof step === 'string') return redact(step);
    if (step.action === 'unlock-vault') return step;
    if (step.action === 'instruction')
      return { ...step, text: redact(step.text), cliHint: redact(step.cliHint) };
    return {
      ...step,
      ...(step.action !== 'resume-rollback' &&
        step.purpose !== undefined && { purpose: redact(step.purpose) }),
      ...(step.args !== undefined && { args: step.args.map((arg) => redact(arg)) }),
      ...(step.action !== 'command' && step.target !== undefined && { target: redact(step.target) }),
    };
  });
}

export function redactText(text: string | null, redact: Redact): string | null {
  return text === null ? null : redact(text);
}
