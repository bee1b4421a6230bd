/** A Python distribution that ships with Muster, and the checksum of the one file that is used. */
export interface Pin {
  readonly name: string;
  readonly version: string;
  /** The directory that Python imports. */
  readonly module: string;
  readonly license: string;
  readonly sha256: string;
}

/** One Ansible package. It serves all Python versions from its own up to that of the next newer package. */
export interface PackagePins {
  readonly oldestPython: `3.${number}`;
  readonly pins: readonly Pin[];
}

const pinOf =
  (name: string, module: string, license: string) =>
  (version: string, sha256: string): Pin => ({ name, version, module, license, sha256 });
const ansible = pinOf('ansible-core', 'ansible', 'GPL-3.0-or-later');
const jinja = pinOf('Jinja2', 'jinja2', 'BSD-3-Clause');
const markupSafe = pinOf('MarkupSafe', 'markupsafe', 'BSD-3-Clause');
const yaml = pinOf('PyYAML', 'yaml', 'MIT');
const packaging = pinOf('packaging', 'packaging', 'Apache-2.0 OR BSD-2-Clause');
const importlibResources = pinOf('importlib_resources', 'importlib_resources', 'Apache-2.0');

const currentLibraries = [
  jinja('3.1.6', '85ece4451f492d0c13c5dd7c13a64681a86afae63a5f347908daf103ce6d2f67'),
  packaging('25.0', '29572ef2b1f17581046b3a2227d5c611fb25ec70ca1ba8554b24b0e69331a484'),
];

/**
 * Newest first. Each ansible-core is the last release whose control node supports `oldestPython` (`Requires-Python` in its metadata).
 * cryptography and resolvelib are not included: only ansible-vault and ansible-galaxy use them.
 */
export const ansiblePins: readonly PackagePins[] = [
  {
    oldestPython: '3.12',
    pins: [
      ansible('2.21.6', 'c1fc3cbe821176ba4227b1cae8c748e1d28d42dde605e807d23c58f71b6d1a74'),
      markupSafe('3.0.3', 'd6dd0be5b5b189d31db7cda48b91d7e0a9795f31430b7f271219ab30f1d3ac9d'),
      yaml('6.0.3', 'ba1cc08a7ccde2d2ec775841541641e4548226580ab850948cbfda66a1befcdc'),
      ...currentLibraries,
    ],
  },
  {
    oldestPython: '3.9',
    pins: [
      ansible('2.15.13', 'e7f50bbb61beae792f5ecb86eff82149d3948d078361d70aedb01d76bc483c30'),
      markupSafe('3.0.3', 'e8fc20152abba6b83724d7ff268c249fa196d8259ff481f3b1476383f8f24e42'),
      yaml('6.0.3', '0150219816b6a1fa26fb4699fb7daa9caf09eb1999f3b70fb6e786805e80375a'),
      importlibResources('5.0.7', '2238159eb743bd85304a16e0536048b3e991c531d1cd51c4a834d1ccf2829057'),
      ...currentLibraries,
    ],
  },
  {
    oldestPython: '3.6',
    pins: [
      // Published as a source archive only.
      ansible('2.11.12', '9159cc3b85e2d115f62f975b5155d96466e2a09a1c2e9b91de0c781f9089fc54'),
      markupSafe('2.0.1', 'baa1a4e8f868845af802979fcdbf0bb11f94f1cb7ced4c4b8a351bb60d108145'),
      yaml('6.0.1', 'afd7e57eddb1a54f0f1a974bc4391af8bcce0b444685d936840f125cf046d5bd'),
      jinja('3.0.3', '077ce6014f7b40d03b47d1f1ca4b0fc8328a692bd284016f806ed0eaca390ad8'),
    ],
  },
];
