import { join } from 'node:path';
import {
  type ClusterSettings,
  holdsEmptiedCas,
  isForeignPublisher,
  isListOutdated,
  isThirdParty,
  notificationName,
  onVolume,
  parseOrNull,
  publisherListSchema,
  repositoryUris,
} from '@krillmanager/core';
import { readReport, readServedVersion, readSnapshotPath, readText } from '@krillmanager/host';
import type { ReviewInput } from '../hold/review-hold.ts';

/** What the review of a held update needs, from the volume and from krillsync's directory. */
export async function readReviewInput(
  settings: ClusterSettings,
  { volume, publish }: { readonly volume: string; readonly publish: string },
): Promise<Omit<ReviewInput, 'shell'>> {
  const [data, nowMs] = [join(volume, onVolume.krillData), Date.now()];
  const readList = () => readText(join(volume, onVolume.publisherList));
  // A read may fail while another node replaces the file.
  const listText = await readList()
    .catch(readList)
    .catch(() => null);
  const list = parseOrNull(listText, publisherListSchema);
  const publishers = list === null || isListOutdated(list, nowMs) ? [] : list.publishers;
  const served = await readSnapshotPath(join(publish, 'rrdp'), notificationName(settings));
  const offered = await readSnapshotPath(join(data, 'repo/rrdp'));

  // A restore begins a new session. Its withdrawals are old ones, which the publishers may have undone.
  const { interim } = await readReport(join(publish, 'state/held.json'));
  const servedVersion =
    Object(interim).base ??
    (await readServedVersion(join(publish, 'rrdp', notificationName(settings))));
  const offeredVersion = await readServedVersion(join(data, 'repo/rrdp/notification.xml'));
  const isSameSession =
    offeredVersion !== null && offeredVersion.session === servedVersion?.session;
  const thirdParties = publishers.filter((each) => isSameSession && isThirdParty(each, settings));
  const foreignPublishers = publishers.filter((each) => isForeignPublisher(each, settings));
  return {
    served,
    offered,
    data,
    uri: repositoryUris(settings).rsync,
    limits: { ...settings.hold, emptiedCas: holdsEmptiedCas(settings) },
    foreignPublishers: new Set(foreignPublishers.map(({ name }) => name)),
    publisherNames: new Set(publishers.map(({ name }) => name)),
    thirdParties: new Set(thirdParties.map(({ name }) => name)),
    nowMs,
  };
}
