import { type AssessedPublisher, countByState, type Metric, single } from '@krillmanager/core';

/** They are absent while the publishers are not known. The alerts then cover every manifest. */
export function publisherMetrics(
  publishers: readonly AssessedPublisher[] | null,
): readonly Metric[] {
  if (publishers === null) return [];
  const ownPublishers = publishers.filter(({ isOwn }) => isOwn);
  const thirdParties = publishers.length - ownPublishers.length;
  return [
    {
      name: 'publishers',
      help: 'Publishers by their state in krillmanager publishers.',
      samples: countByState(publishers).map(([state, number]) => [{ state }, number]),
    },
    single('third_party_publishers', 'Publishers whose manifests raise no alert.', thirdParties),
    {
      name: 'own_manifest_expiry_timestamp_seconds',
      help: 'When the first valid manifest of each other publisher expires. Absent without third parties.',
      samples: (thirdParties > 0 ? ownPublishers : []).map(({ name, manifests }) => [
        { publisher: name },
        manifests ? manifests.validUntilMs / 1000 : undefined,
      ]),
    },
  ];
}
