import { count } from './grammar.ts';

export const secretsText = {
  button: 'Enter secrets…',
  title: (site: string) => `Secrets for ${site}`,
  intro: 'Secrets you enter here go only to Muster on this laptop. They are never shown again.',
  kinds: {
    'credential-key': (login: string) => `Private key for ${login}`,
    'credential-passphrase': (login: string) => `Key passphrase for ${login}`,
    'credential-password': (login: string) => `Password for ${login}`,
    'credential-sudo': (login: string) => `sudo password for ${login}`,
    'registry-password': (registry: string) => `Password for registry ${registry}`,
    'setting-secret': (name: string) => `Secret ${name}`,
  },
  stored: 'stored encrypted',
  notStored: 'kept only until Muster exits',
  entered: 'entered',
  missing: 'missing',
  optional: 'needed only to remove the login key',
  keyHint: 'Paste the whole file, starting with "-----BEGIN".',
  save: 'Save',
  use: 'Use for this session',
  missingCount: (n: number) =>
    `${count(n, 'secret is', 'secrets are')} missing. Muster cannot use the affected hosts yet.`,
  noneMissing: 'All secrets are entered.',
  later: 'Close',
  done: 'Done',
} as const;

/** Text of the dialog for the key that encrypts the stored secrets. */
export const vaultText = {
  title: 'Stored secrets',
  open: 'Unlock or protect stored secrets…',
  empty: 'No secrets are stored yet.',
  opensWith: 'Passwords, keys and tokens are encrypted in the database. They can be decrypted with:',
  storage: {
    keychain: ['System keychain', 'on this laptop, while you are logged in'],
    passphrase: ['Passphrase', 'on this laptop, and on another laptop after you restore a backup'],
    'key-file': ['Key file', 'Anyone who can read this file can read the secrets:'],
  },
  noKeychain:
    'No system keychain is used here. Only the desktop app can use one; on Linux it needs GNOME Keyring or KWallet.',
  moveToKeychain:
    'When you set a passphrase, Muster also starts using the system keychain. It deletes the key file, unless you choose to keep it.',
  oldKeyFile:
    'The old key file could not be deleted. Delete it manually: it can decrypt older copies of the database.',
  unlock: { field: 'Passphrase', button: 'Unlock', busy: 'Unlocking' },
  set: {
    first: 'Set a passphrase',
    change: 'Change the passphrase',
    why: 'You need it to decrypt backups on another laptop. Muster cannot recover a forgotten passphrase.',
    field: (length: number) => `New passphrase (at least ${length} characters)`,
    again: 'Repeat the passphrase',
    differs: 'The two passphrases differ.',
    keepKeyFile: 'Keep a key file for unattended use. Anyone who can read it can read the secrets.',
    busy: 'Encrypting',
  },
  remove: 'Remove passphrase',
} as const;
