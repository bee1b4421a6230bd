import { count } from './count.ts';

export const secretsText = {
  button: 'Secrets…',
  title: (site: string) => `Secrets of ${site}`,
  say: 'What is typed here goes to Muster on this laptop and nowhere else. It is never shown again.',
  kinds: {
    'credential-key': (of: string) => `Private key of ${of}`,
    'credential-passphrase': (of: string) => `Passphrase of the key of ${of}`,
    'credential-password': (of: string) => `Password of ${of}`,
    'credential-sudo': (of: string) => `sudo password of ${of}`,
    'registry-password': (of: string) => `Password for registry ${of}`,
  },
  kept: 'sealed in the database',
  notKept: 'forgotten when Muster ends',
  given: 'given',
  missing: 'missing',
  keyHint: 'Paste the whole file, from "-----BEGIN" to its end.',
  give: 'Seal',
  giveOnce: 'Give',
  open: (n: number) =>
    `${count(n, 'secret is', 'secrets are')} missing. Hosts that need them cannot be reached yet.`,
  all: 'All secrets are given.',
  later: 'Later',
  done: 'Done',
} as const;

/** Text of the dialog for the key that encrypts the stored secrets. */
export const vaultText = {
  title: 'Stored secrets',
  open: 'Unlock or protect stored secrets…',
  empty: 'No secrets are stored yet.',
  opensWith: 'Passwords, keys and tokens are encrypted in the database. They can be opened with:',
  storage: {
    keychain: ['System keychain', 'on this computer, while you are logged in'],
    passphrase: ['Passphrase', 'here, and from a backup on another computer'],
    'key-file': ['Key file', 'Anyone who can read this file can read the secrets:'],
  },
  noKeychain:
    'No system keychain is used here. Only the desktop app can use one; on Linux it needs GNOME Keyring or KWallet.',
  moveToKeychain: 'To use the system keychain instead of the key file, set a passphrase.',
  oldKeyFile: 'The old key file could not be deleted. Delete it: it opens older copies of the database.',
  unlock: { field: 'Passphrase', button: 'Unlock', busy: 'Unlocking' },
  set: {
    first: 'Set a passphrase',
    change: 'Change the passphrase',
    why: 'It opens your backups on another computer. Muster cannot recover a forgotten passphrase.',
    field: (length: number) => `New passphrase (at least ${length} characters)`,
    again: 'Repeat the passphrase',
    differs: 'The two passphrases differ.',
    keepKeyFile: 'Keep a key file for unattended use. Anyone who can read it can read the secrets.',
    busy: 'Encrypting',
  },
  remove: 'Remove passphrase',
} as const;
