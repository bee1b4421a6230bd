import type { SecretSource } from '../../shared/model/credential.ts';
import { MusterError } from '../../shared/model/error.ts';
import type { CallContext } from '../platform/call-context.ts';
import {
  type SealedSecretStore,
  type SecretName,
  type SecretPrompt,
  type SecretVault,
  secretLabel,
} from '../ports/secrets.ts';
import { describeSecret } from './describe-secret.ts';
import { createRedactor, type Redactor } from './redactor.ts';
import { openBox, sealBox } from './sealed-box.ts';
import { fromEnvironment, fromFile, nobodyToAsk, nothingTyped, notStored } from './secret-sources.ts';
import type { VaultKey } from './vault-key.ts';

export interface VaultOptions {
  readonly store: SealedSecretStore;
  readonly key: VaultKey;
  /** Absent where nobody is there to answer. */
  readonly prompt?: SecretPrompt;
  /** Where `env` sources look; the process' own by default. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly redactor?: Redactor;
}

/** The vault over the sealed rows of one database. */
export function createVault(options: VaultOptions): SecretVault {
  const { store, key, redactor = createRedactor() } = options;
  const answers = new Map<string, Promise<string>>();
  const describe = (name: SecretName) => describeSecret(name, store.ownerName(name));
  const know = (name: SecretName, value: string) => {
    redactor.register(value, name.kind === 'cluster-kubeconfig' ? 'document' : 'secret');
    return value;
  };
  const open = (name: SecretName): string | null => {
    const sealed = store.get(name);
    if (sealed === null) return null;
    const content = openBox(key.forOpening(), secretLabel(name), sealed);
    if (content !== null) return know(name, content.toString('utf8'));
    throw new MusterError('secret-sealed', `The key of this database does not open ${describe(name)}.`, {
      fix: 'Give the secret anew; it was sealed with another key or the row was changed.',
    });
  };
  const requireKey = passphraseQuestion(key, options.prompt);
  const read = async (ctx: CallContext, source: SecretSource, name: SecretName): Promise<string> => {
    switch (source.from) {
      case 'stored': {
        await requireKey(ctx);
        const value = open(name);
        if (value === null) throw notStored(describe(name));
        return value;
      }
      case 'env':
        return fromEnvironment(source, describe(name), options.env ?? process.env);
      case 'file':
        return fromFile(ctx, source, describe(name));
      case 'ask':
        return askOnce(answers, secretLabel(name), () => ask(ctx, options.prompt, describe(name)));
    }
  };
  return {
    seal: (name, value) => {
      know(name, value);
      store.put(name, sealBox(key.forSealing(), secretLabel(name), Buffer.from(value, 'utf8')));
    },
    open,
    has: (name) => store.get(name) !== null,
    forget: (name) => {
      answers.delete(secretLabel(name));
      store.remove(name);
    },
    answer: (name, value) => void answers.set(secretLabel(name), Promise.resolve(know(name, value))),
    isAnswered: (name) => answers.has(secretLabel(name)),
    requireKey,
    resolve: async (ctx, source, name) => know(name, await read(ctx, source, name)),
    redact: (text) => redactor.redact(text),
    redactPieces: () => redactor.pieces(),
  };
}

/** Many hosts with one credential ask one question. A question that was not answered may be asked again. */
function askOnce(
  answers: Map<string, Promise<string>>,
  label: string,
  question: () => Promise<string>,
): Promise<string> {
  const known = answers.get(label);
  if (known !== undefined) return known;
  const answer = question().catch((error: unknown) => {
    answers.delete(label);
    throw error;
  });
  answers.set(label, answer);
  return answer;
}

async function ask(ctx: CallContext, prompt: SecretPrompt | undefined, what: string): Promise<string> {
  if (prompt === undefined) throw nobodyToAsk(what);
  const answer = await prompt(ctx, `${what.charAt(0).toUpperCase()}${what.slice(1)}: `);
  if (answer === '') throw nothingTyped(what);
  return answer;
}

/** How often a passphrase can be mistyped before the command ends. */
const ATTEMPTS = 3;

/** Unlocks the stored secrets when they are needed. Callers that need them at the same time share one question. */
function passphraseQuestion(key: VaultKey, prompt: SecretPrompt | undefined): SecretVault['requireKey'] {
  let asking: Promise<void> | null = null;
  const askForPassphrase = async (ctx: CallContext, question: SecretPrompt) => {
    for (let attempt = 1; ; attempt += 1) {
      const text = attempt === 1 ? 'Passphrase for the stored secrets: ' : 'Wrong passphrase. Try again: ';
      try {
        return key.unlock(await question(ctx, text));
      } catch (error) {
        const isWrong = error instanceof MusterError && error.code === 'secret-sealed';
        if (!isWrong || attempt === ATTEMPTS) throw error;
      }
    }
  };
  return async (ctx) => {
    const { state, opensWithPassphrase } = key.status();
    if (state !== 'locked') return;
    if (prompt === undefined || !opensWithPassphrase) return void key.forOpening();
    asking ??= askForPassphrase(ctx, prompt).finally(() => {
      asking = null;
    });
    await asking;
  };
}
