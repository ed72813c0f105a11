import { contentHash } from '../base/canonical-json.ts';
import type { FileEncoding } from '../base/decode-text.ts';
import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import { staysCurrent } from '../config/changed-defaults.ts';
import { onVolume } from '../config/paths.ts';
import { type Release, servingNames } from '../config/services.ts';
import type { ClusterSettings } from '../config/settings.ts';
import { containerSpecSchema } from './container-spec.ts';
import { originCaFile } from './mirror.ts';
import { followerSpec, servingContainers } from './serving-containers.ts';
import { servingView } from './serving-view.ts';

/** The serving stack of one node. It is the same on every node, and runs without the cluster. */
export type ServingSpec = RecordOf<typeof servingSpecSchema>;
export const servingSpecSchema = recordOf(() => ({
  /** Rendered files below the serving directory. */
  files: field.list({ path: field.text, content: field.text }),
  /** Files on the volume that every node copies to its own disk and keeps up to date. */
  follows: field.list({
    from: field.text,
    to: field.text,
    mode: field.number,
    /** How the file on the volume encodes the content of the copy. */
    encoding: field.word<FileEncoding>().optional(),
  }),
  /** In the order in which they start. */
  containers: field.record(containerSpecSchema).array(),
  /** Runs in place of krillsync while the node lacks the volume. */
  follower: field.record(containerSpecSchema).optional(),
}));

export type FollowedFile = ServingSpec['follows'][number];

export const servingHash = (spec: ServingSpec): string => contentHash(spec);

type RenderServing = (
  template: 'nginx.conf' | 'rsyncd.conf',
  view: ReturnType<typeof servingView>,
) => string;

const certificates: readonly FollowedFile[] = [
  { from: onVolume.certificate, to: 'tls/server.pem', mode: 0o644 },
  { from: onVolume.certificateKey, to: 'tls/server.key', mode: 0o600 },
  { from: onVolume.tlsCa, to: 'tls/authority.pem', mode: 0o644 },
];

/** NGINX's key pair for the other nodes (docs/adr/0023), and the TLS CA by which krillsync verifies theirs. */
const peerFiles: readonly FollowedFile[] = [
  { from: onVolume.krillCertificate, to: 'tls/internal.pem', mode: 0o644 },
  { from: onVolume.krillKey, to: 'tls/internal.key', mode: 0o600 },
  { from: onVolume.tlsCa, to: 'peers/authority.pem', mode: 0o644 },
];

const originAddresses: readonly FollowedFile[] = [
  { from: onVolume.origins, to: 'origins.conf', mode: 0o644 },
];

const thumbprint: readonly FollowedFile[] = [
  { from: onVolume.acmeThumbprint, to: 'tls/thumbprint.conf', mode: 0o644 },
];

const anchor = onVolume.trustAnchor;
const trustAnchor: readonly FollowedFile[] = [
  { from: `${anchor}/ta.tal`, to: 'ta/ta.tal', mode: 0o644 },
  { from: `${anchor}/ta.cer.b64`, to: 'ta/ta.cer', mode: 0o644, encoding: 'base64' },
];

/** The serving stack of every node. With a third party's repository, it serves only Krill. */
export function servingSpec(
  settings: ClusterSettings,
  release: Release,
  render: RenderServing,
): ServingSpec {
  const view = servingView(settings);
  const serviceNames: readonly string[] = settings.stopped ? [] : servingNames(view.repository);
  const canFollow =
    serviceNames.includes('krillsync') && view.nodes.length > 1 && staysCurrent(settings);
  return {
    files: [
      ...(['nginx.conf', 'rsyncd.conf'] as const).map((path) => ({
        path,
        content: render(path, view),
      })),
      ...(settings.originAuthorities
        ? [{ path: originCaFile, content: settings.originAuthorities }]
        : []),
    ],
    follows: [
      ...certificates,
      ...(view.mirror ? originAddresses : view.repository ? peerFiles : []),
      ...(view.testbed ? trustAnchor : []),
      ...(view.acme ? thumbprint : []),
    ],
    containers: Object.entries(servingContainers)
      .filter(([name]) => serviceNames.includes(name))
      .map(([, make]) => make(release, settings)),
    ...(canFollow && { follower: followerSpec(release, settings) }),
  };
}
