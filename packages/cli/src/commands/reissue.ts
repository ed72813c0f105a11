import { randomUUID } from 'node:crypto';
import { capabilitiesOf, count, timeText } from '@krillmanager/core';
import { reissueOnly } from '@krillmanager/plan';
import { countReissued, type Manifests } from '@krillmanager/restore/count-reissued';
import { describeOthers } from '@krillmanager/restore/describe-others';
import { changeCluster } from '../run/change-cluster.ts';
import type { Context } from '../run/context.ts';
import { currentCluster } from '../run/current-cluster.ts';

const postdatedWarning =
  'This Krill keeps objects that it has signed with a clock that was ahead. If "krillmanager audit" finds one, roll the key of its CA.';

/** Makes relying parties and parents accept Krill's data, after the servers or their clock went back. */
export async function reissueCommand(context: Context): Promise<number> {
  const { machine, options, log, print } = context;
  machine.requireRoot('krillmanager reissue');
  const { domains, krill } = (await currentCluster(machine)).settings;
  log("Reading Krill's CAs …");
  const others = await machine.otherParties(`https://${domains.krill}/`);
  const warnings = [
    `the clock must be right, or no ROA stays valid. It shows ${timeText(machine.clock.now())}`,
    ...(krill.mode === 'third-party'
      ? []
      : ['a new RRDP session begins, so all relying parties fetch the snapshot']),
    ...describeOthers({ ...others, children: [], publishers: [] }, []),
  ];
  const reminders = describeOthers({ ...others, withParents: [] }, []).map(
    (line) => `After a revert, ${line}.`,
  );
  if (options.dryRun && !options.json)
    machine.stdout.write(`${[...warnings, ...reminders].join('\n')}\n`);
  let formerManifests: Manifests = new Map();
  return changeCluster(context, {
    name: 'reissue',
    scope: reissueOnly(randomUUID(), others.withParents),
    desired: () => currentCluster(machine),
    planFields: { others },
    confirm: async () => {
      await context.confirm({ what: 'Reissuing all manifests', warnings, word: 'reissue' });
      formerManifests = await machine.manifests();
    },
    isConfirmed: () => true,
    finish: async (_desired, steps) => {
      const cas = await countReissued(formerManifests, machine);
      const hasNoCa = krill.mode === 'repository' && formerManifests.size === 0;
      const headline = hasNoCa
        ? 'A new RRDP session has begun. Only the publishers can reissue their manifests.'
        : `Reissued the manifests of ${count(cas.reissued, 'CA')}.`;
      const remainderLine = `Krill continues with ${cas.left} more, and "krillmanager status" counts them.`;
      const { replacesPostdated } = capabilitiesOf((await machine.release()).krillPatches);
      const lines = [
        headline,
        ...(cas.left > 0 ? [remainderLine] : []),
        ...(replacesPostdated || hasNoCa ? [] : [postdatedWarning]),
        ...reminders,
      ];
      print({ event: 'finished', ok: true, steps, others, cas }, `${lines.join('\n')}\n`);
    },
  });
}
