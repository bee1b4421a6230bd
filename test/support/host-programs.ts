import type { Lab } from '../lab/lab.ts';

const transient =
  /^\[|\(sd-pam\)|systemd --user|^ps -eo|^sh -c ps|^sshd: .*@|^sshd: .*\[|systemd-tmpfiles|logrotate|apt|e2scrub|fstrim/;

/** The processes on a booted host, except those of logins and timers. */
export async function programsOn(lab: Lab, host: string): Promise<string> {
  const list = await lab.sh(
    host,
    'systemctl is-system-running --wait >/dev/null || true; ps -eo args --no-headers',
  );
  return [...new Set(list.split('\n').filter((line) => line !== '' && !transient.test(line)))]
    .toSorted()
    .join('\n');
}
