/** The matrix of the network test, in the app and in reports. */
export const networkText = {
  title: 'Network between the hosts',
  corner: 'From / to',
  open: 'open',
  untested: 'not tested',
  failed: 'failed',
  link: (from: string, to: string, result: string) => `${from} to ${to}: ${result}`,
} as const;
