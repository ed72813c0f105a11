// `roas`, `aspas` and `pipeline` need no release if they use Krill's API. npm's copy runs them from the sources.

/** Returns only if the command is for the release. */
export async function runClientIfAsked(hasRelease) {
  const given = process.argv.slice(2);
  const words = given[0] === 'help' ? [...given.slice(1), '--help'] : given;
  const command = words.find((word) => !word.startsWith('-'));
  const hasServer = words.some((word) => /^--server(=|$)/.test(word));
  const isForClient = ['roas', 'aspas', 'pipeline'].includes(command);
  const asksForHelp = command === undefined && words.every((word) => /^(--help|-h)$/.test(word));
  if (hasRelease ? !(isForClient && hasServer) : !(isForClient || asksForHelp)) return;
  if (Number.parseInt(process.versions.node, 10) < 26) {
    process.stderr.write(`✗ krillmanager needs Node 26 or newer, and this is ${process.version}\n`);
    process.exit(1);
  }
  // Node calls the removal of types experimental, on standard error.
  process.removeAllListeners('warning');
  await import('./load-sources.js');
  const { runClient } = await import('../packages/cli/src/roas/run-client.ts');
  process.exit(await runClient(words));
}
