import type { RelyingPartyName } from '@krillmanager/testkit/relying-party';

/** A validator's usual messages. */
const usual: Readonly<Record<RelyingPartyName, readonly RegExp[]>> = {
  'rpki-client': [
    /^rpki-client: \S+: (pulling from \S+|loaded from network)$/,
    /^rpki-client: \S+: (downloading snapshot|downloading \d+ deltas|notification file not modified)$/,
    // Another node has sent the notification of the serial that it has already.
    /^rpki-client: \S+: repository not modified$/,
    /^rpki-client: all files parsed: generating output$/,
    // Only if nothing failed: "(0 failed parse, 0 invalid)".
    /^[A-Z][A-Za-z ]+: \d+( \(0 [a-z ]+(, 0 [a-z]+)?\))?$/,
    /^(VRP|VAP) Entries: \d+ \(\d+ unique\)$/,
    /^(Processing time \d|Cleanup: )/,
  ],
  fort: [/ INF: /, / WRN: The validation has (begun|successfully ended)\.$/],
  routinator: [/^\[INFO\] /, /^\[WARN\] Using config file /],
};

/** Returns every unusual line. A search for words in warnings could miss some. */
export const complaintsIn = (name: RelyingPartyName, log: string): readonly string[] =>
  log
    .split('\n')
    .filter((line) => line !== '' && !usual[name].some((pattern) => pattern.test(line)));
