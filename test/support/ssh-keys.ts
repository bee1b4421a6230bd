// ssh2 is CommonJS: Node finds its values only on the default export.
import ssh2 from 'ssh2';

/** ssh2 1.17 drops leading zero bytes from the public key, so one in 256 of its Ed25519 keys is malformed. Those are generated again. */
export function generateEd25519(): { readonly private: string; readonly public: string } {
  const pair = ssh2.utils.generateKeyPairSync('ed25519');
  return ssh2.utils.parseKey(pair.private) instanceof Error ? generateEd25519() : pair;
}
