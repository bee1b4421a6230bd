import { usesPassword } from '../../../shared/model/credential.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { endpointOf } from '../../../shared/model/host-key.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { HostTarget } from '../../ports/host-target.ts';

/** Keeps background work from repeating a rejected login or sudo password, which would lock the account. */
export class RejectedLogins {
  readonly #messages = new Map<string, string>();

  /**
   * Runs `work`, and remembers whether it fails with `code`. Only a success that the user asked for clears that.
   * @throws MusterError `code` in the background after a rejection, without running `work`.
   */
  async attempt<T>(
    ctx: CallContext,
    target: HostTarget,
    code: 'host-login' | 'sudo',
    work: () => Promise<T>,
  ): Promise<T> {
    const { credential } = target;
    const hasPassword = code === 'sudo' ? credential.sudoPassword !== undefined : usesPassword(credential);
    // Hosts may share one account, as with LDAP, so a rejected password is not tried on other hosts either.
    const login = `${code} ${credential.id}`;
    const keys = [`${login} ${endpointOf(target)}`, ...(hasPassword ? [login] : [])];
    const [rejection] = keys.flatMap((key) => this.#messages.get(key) ?? []);
    if (ctx.isBackground === true && rejection !== undefined)
      throw new MusterError(code, `${rejection} Automatic refresh does not try this login again.`);
    try {
      const result = await work();
      if (ctx.isBackground !== true) for (const key of keys) this.#messages.delete(key);
      return result;
    } catch (error) {
      if (error instanceof MusterError && error.code === code)
        for (const key of keys) this.#messages.set(key, error.message);
      throw error;
    }
  }
}
