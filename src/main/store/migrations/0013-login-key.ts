import type { Migration } from '../migrate.ts';

/** Saves `site.loginKey: false`. Null means that the site allows a login key. */
export const loginKey: Migration = {
  number: 13,
  name: 'login-key',
  statements: ['ALTER TABLE sites ADD COLUMN login_key INTEGER CHECK (login_key = 0)'],
};
