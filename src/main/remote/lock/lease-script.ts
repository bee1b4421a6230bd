import { type FoundLease, type Lease, leaseSchema } from '../../../shared/model/lease.ts';
import { measureLeaseAge } from '../../../shared/rules/runs/lock.ts';

export const LEASE_DIRECTORY = '/var/lib/muster';

/** The script's exit code when other processes kept the file locked for too long. */
export const leaseBusyExit = 97;

/**
 * All lease actions are in one script, so that checking and changing the file is atomic.
 * Arguments: directory, action, id. `take` adds the id of a lease that may be replaced (or an empty string), the owner as JSON, and
 * the validity in seconds. `renew` adds the owner, the validity, and when the lease was taken.
 *
 * It locks the directory itself (flock(2)): the kernel releases that lock when the process dies, and no file is left behind. If the
 * directory is removed while the script waits, it retries.
 * Only root can read the directory, because any user who can open it could lock it and block every run.
 *
 * The first line of output is `taken`, `renewed`, `given`, `broken`, `none`, or `held BOOT UPTIME EPOCH CHANGED` with the host's
 * clocks. The content of the file follows.
 */
export const LEASE_SCRIPT = `
umask 022
dir=$1 action=$2 id=$3
file=$dir/lease.json part=$dir/.lease.part
has() { [ -n "$1" ] && grep -qF "\\"id\\": \\"$1\\"" "$file"; }
nobodys() { ! grep -qE '^  "id": "[a-z0-9-]+",$' "$file"; }
put() {
  read -r up rest </proc/uptime
  boot=$(cat /proc/sys/kernel/random/boot_id) || boot=
  now=$(date -u +%Y-%m-%dT%H:%M:%SZ)
  printf '{\\n  "id": "%s",\\n  "owner": %s,\\n  "since": "%s",\\n  "renewedAt": "%s",\\n  "renewed": {"boot": "%s", "uptimeSeconds": %s, "epochSeconds": %s},\\n  "validForSeconds": %s\\n}\\n' \\
    "$id" "$1" "\${3:-$now}" "$now" "$boot" "\${up%%.*}" "$(date +%s)" "$2" >"$part" || { rm -f -- "$part"; exit 96; }
  mv -f -- "$part" "$file" || exit 96
}
tell() {
  [ -e "$file" ] || { echo none; return 0; }
  read -r up rest </proc/uptime
  echo "held $(cat /proc/sys/kernel/random/boot_id) \${up%%.*} $(date +%s) $(stat -c %Y -- "$file")"
  cat -- "$file"
}
clear_away() { rm -f -- "$file" "$part" && { rmdir -- "$dir" 2>/dev/null || :; }; }
act() {
  case $action in
    look) tell ;;
    take)
      if [ ! -e "$file" ] || has "$id" || has "$4"; then put "$5" "$6" ''; echo taken; cat -- "$file"; else tell; fi ;;
    renew)
      if [ -e "$file" ] && has "$id"; then put "$4" "$5" "$6"; echo renewed; else tell; fi ;;
    give)
      if [ -e "$file" ] && has "$id"; then clear_away && echo given; else tell; fi ;;
    break)
      if [ -e "$file" ] && { has "$id" || { [ -z "$id" ] && nobodys; }; }; then clear_away && echo broken; else tell; fi ;;
  esac
}
turn=0
while [ "$turn" -lt 50 ]; do
  if [ "$action" = take ]; then (umask 066 && mkdir -p -- "$dir") || exit 1; chmod 711 -- "$dir" 2>/dev/null; fi
  if [ ! -d "$dir" ]; then
    # Whoever gave a lease back a moment ago may have removed the directory between the lines: there is nothing, but nothing is taken either.
    if [ "$action" != take ]; then echo none; exit 0; fi
    turn=$((turn + 1))
    continue
  fi
  (
    flock -w 20 9 || exit ${leaseBusyExit}
    [ "$dir" -ef /proc/self/fd/9 ] || exit 98
    act "$@"
  ) 9<"$dir"
  code=$?
  [ "$code" != 0 ] || exit 0
  # 96 could not write, 97 waited too long. Any other: the directory went while it was opened or looked at, and may be back by now.
  case $code in 96 | ${leaseBusyExit}) exit "$code" ;; esac
  turn=$((turn + 1))
  sleep 0.1
done
exit ${leaseBusyExit}
`;

export type LeaseResponse =
  | { readonly kind: 'taken' | 'renewed' | 'given' | 'broken' | 'none'; readonly lease: Lease | null }
  | { readonly kind: 'held'; readonly found: FoundLease };

const simpleResponses = ['taken', 'renewed', 'given', 'broken', 'none'] as const;

/** @throws Error for unexpected output, which is a bug. */
export function parseLeaseResponse(stdout: string): LeaseResponse {
  const end = stdout.indexOf('\n');
  const head = stdout.slice(0, end < 0 ? undefined : end).trim();
  const lease = parseLease(end < 0 ? '' : stdout.slice(end + 1));
  const plain = simpleResponses.find((word) => word === head);
  if (plain !== undefined) return { kind: plain, lease };
  const [, boot = '', uptime, epoch, changed] = /^held (\S*) (\d+) (\d+) (\d+)$/.exec(head) ?? [];
  if (epoch === undefined)
    throw new Error(`unexpected output from the lease script: "${head.slice(0, 200)}"`);
  const now = { boot, uptimeSeconds: Number(uptime), epochSeconds: Number(epoch) };
  const id = /^ {2}"id": "([a-z0-9-]+)",$/m.exec(stdout)?.[1] ?? '';
  return { kind: 'held', found: { id, ...measureLeaseAge(lease, now, Number(changed)) } };
}

/** Null if the text is not a valid lease. Its owner is unknown then. */
function parseLease(text: string): Lease | null {
  try {
    return leaseSchema.safeParse(JSON.parse(text)).data ?? null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}
