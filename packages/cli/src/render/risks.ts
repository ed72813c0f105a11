/** What a dangerous command can cost. The lines are wrapped for a terminal of 80 columns. */
const risksByCommand: Readonly<Record<string, string>> = {
  init: `If you leave a node out of the list, init removes it and deletes its brick.
It asks first. Use --dry-run to see the plan.`,
  leave: `This server stops serving. The files that it serves and its records of the
cluster are deleted. Its brick stays, with Krill's keys. With --force, the
other nodes may lose their quorum, and then Krill stops.`,
  stop: `Relying parties get no answers, and no manifest is renewed. With the default
lifetimes, ROAs can expire after 8 hours. To take out one server, use
"drain".`,
  accept: `Relying parties lose the removed ROAs. Their routes become "not found", or
"invalid" if another ROA covers them. Use --dry-run to see what is removed.`,
  'revoke-old-key': `All ROAs of this CA and of its children are invalid for each relying party
that cannot fetch the new key's objects yet. A revocation cannot be undone.`,
  restore: `All changes since the backup are lost, also those of other publishers and
child CAs. The present ROAs are first saved as CSV. Never test a backup by
restoring it on a spare server: that starts a second live CA, which can
revoke the key of the first. Use --dry-run for that.`,
  reissue: `With a wrong clock, no ROA stays valid: check "date" first. If a CA has to
join its parent again, its ROAs are invalid meanwhile. All relying parties
fetch the snapshot again.`,
  recover: `Changes that only the lost servers had are lost. With --last-copy, any file
may be missing, including keys. The lost servers must stay off or be wiped,
or they may run a second Krill. If they can still be started, do that
instead.`,
  'replace-keys': `Krill restarts, its former token stops working, and all logins end. With
tls.mode: private, clients refuse HTTPS until they have the new authority.pem.`,
  upgrade: `Krill is down for a moment. If the release has a later Krill, that converts
the data. A rollback then needs a restore, which loses the changes since
then. --defaults lists what it deletes, and its change to TLS is permanent.`,
  pause: `During a pause, a degraded node is not shut out, and can delay all changes.
An object that validators refuse is not removed, and can break RRDP for all.`,
  apply: `Every ROA or ASPA of these CAs that the file lacks is deleted. --yes stops
only for routes that are known to become invalid, and for a large removal.
Use --dry-run to see the difference.`,
};

export function risksOf(command: string): string {
  const text = risksByCommand[command];
  return text === undefined ? '' : `\nWhat can be lost:\n${text.replaceAll(/^/gm, '  ')}`;
}
