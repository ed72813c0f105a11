/**
 * Reads what is configured from Krill's API.
 *
 * Invariant: it never asks for a list that could kill Krill. Without our patches, Krill repeats an AS's
 * whole object for each of its ROAs, so that list grows with the square of their number.
 */
import { payloadsIn } from '@krillmanager/audit/payload-text';
import { readFileList } from '@krillmanager/audit/read-objects';
import { parseRoaText } from '@krillmanager/audit/roa-text';
import { rethrowAs, UserError } from '@krillmanager/core';
import type { KrillApi } from '@krillmanager/krill-api';
import { copiedPrefixes, maxCopiedPrefixes } from '../check-bgp.ts';
import { parseSubject, replayCommands } from '../history.ts';
import type { ApplyTarget, RoaSource } from '../ports.ts';
import { listedRoa, type Roa } from '../roa.ts';
import { askCommands } from './ask-commands.ts';

export const serverRemedy =
  "check the login's role and that Krill runs, then run the command again";

export function serverSource(api: KrillApi) {
  const unpatchedCas = new Set<string>();
  const withRemedy = <T>(what: string, call: Promise<T>): Promise<T> =>
    call.catch(rethrowAs(`cannot ask Krill for ${what}`, serverRemedy));

  const commands: RoaSource['commands'] = (ca) =>
    withRemedy(`the history of CA ${ca}`, askCommands(api, ca));

  const roas: RoaSource['roas'] = async (ca) => {
    const what = `the ROAs of CA ${ca}`;
    let listed = await withRemedy(what, api.configuredRoas(ca));
    if (listed === null) {
      unpatchedCas.add(ca);
      const estimatedRoas =
        (await publishedRoas(api, ca).catch(() => null)) ??
        replayCommands(ca, await commands(ca), parseSubject(undefined)).roas;
      requireSmall(ca, estimatedRoas, 'has');
      listed = await withRemedy(what, api.roas(ca));
    }
    return listed.map((roa) => listedRoa(ca, roa));
  };

  return {
    commands,
    roas,
    cas: () => withRemedy('its CAs', api.cas()),
    aspas: async (ca) =>
      (await withRemedy(`the ASPAs of CA ${ca}`, api.aspas(ca))).map((aspa) => ({ ca, ...aspa })),
    requireReadable: (ca, wanted) => {
      if (unpatchedCas.has(ca)) requireSmall(ca, wanted, 'would have');
    },
  } satisfies RoaSource & Pick<ApplyTarget, 'requireReadable'>;
}

/** The ROAs in the repository status, which has each object only once. Null unless it is complete and up to date. */
async function publishedRoas(api: KrillApi, ca: string) {
  const { last_exchange, published } = await api.repositoryStatus(ca);
  const files = new Map(published.map(({ uri, base64 }) => [uri, Buffer.from(base64, 'base64')]));
  const manifests = [...files].filter(([uri]) => uri.endsWith('.mft'));
  const isComplete = manifests.every(([uri, der]) =>
    readFileList(der)
      ?.keys()
      .every((name) => files.has(uri.replace(/[^/]*$/, name))),
  );
  if (last_exchange?.result !== 'Success' || manifests.length === 0 || !isComplete) return null;
  return [...files].flatMap(([uri, der]) =>
    uri.endsWith('.roa') ? payloadsIn(uri, der).map(parseRoaText) : [],
  );
}

function requireSmall(ca: string, roas: readonly Pick<Roa, 'asn'>[], verb: string): void {
  if (copiedPrefixes(roas, roas) <= maxCopiedPrefixes) return;
  throw new UserError(
    `CA ${ca} ${verb} ${roas.length} ROAs, and this Krill could run out of memory if it listed them`,
    {
      hint: 'nothing was changed; run the command on a node without --server, or use a Krill with the patch "configured-roas"',
    },
  );
}
