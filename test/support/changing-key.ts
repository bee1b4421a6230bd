/**
 * Changes what protects the stored secrets of a data directory, and kills itself at the named point. For tests:
 * `node changing-key.ts DIRECTORY PROTECTION POINT [PASSPHRASE]`
 */
import { fakeKeychain } from './fake-keychain.ts';
import { changeProtection, openTestVault, protections } from './vault-protection.ts';

const [directory = '', name = '', killAt = '', passphrase] = process.argv.slice(2);
const next = protections.find((each) => each === name);
if (next === undefined) throw new Error(`"${name}" is no protection`);

const { key, close } = openTestVault(directory, {
  keychain: next.startsWith('keychain') ? fakeKeychain() : null,
  onChangePoint: (point) => {
    if (point !== killAt) return;
    process.kill(process.pid, 'SIGKILL');
    // No further line may run until the signal arrives.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  },
});
if (passphrase !== undefined) key.unlock(passphrase);
changeProtection(key, next);
close();
