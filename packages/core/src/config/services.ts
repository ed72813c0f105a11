interface Service {
  readonly name: string;
  /** Krill runs once, on a node that the Swarm chooses. All others run on every node. */
  readonly runs: 'once' | 'on every node';
  /** It serves the cluster's own repository. With a third party's repository it does not run. */
  readonly needsRepository: boolean;
  /** It logs its requests to a file on the node, which outlasts its containers. */
  readonly hasAccessLog: boolean;
}

/** All services, in the order of display. If you add a row, the types show what else it needs. */
export const services = [
  { name: 'krill', runs: 'once', needsRepository: false, hasAccessLog: false },
  { name: 'nginx', runs: 'on every node', needsRepository: false, hasAccessLog: true },
  { name: 'rsyncd', runs: 'on every node', needsRepository: true, hasAccessLog: true },
  { name: 'krillsync', runs: 'on every node', needsRepository: true, hasAccessLog: false },
] as const satisfies readonly Service[];

export type ServiceName = (typeof services)[number]['name'];
/** The services that every node runs. */
export type ServingName = Extract<(typeof services)[number], { runs: 'on every node' }>['name'];

export const serviceNames: readonly ServiceName[] = services.map(({ name }) => name);

/** @param hasRepository the cluster publishes its own repository */
export const servingNames = (hasRepository: boolean): readonly ServingName[] =>
  services.flatMap((service) =>
    service.runs === 'on every node' && (hasRepository || !service.needsRepository)
      ? [service.name]
      : [],
  );

/** The installed package, with its images. */
export interface Release {
  readonly version: string;
  /** e.g. "1.0.0-0123456789ab" */
  readonly release: string;
  readonly images: Readonly<Record<ServiceName, string>>;
  readonly krillVersion: string;
}

export const releaseDir = (release: Release): string => `/opt/krillmanager/${release.release}`;
export const executable = (release: Release): string => `${releaseDir(release)}/krillmanager`;

/** The files below `paths.accessLogs`. */
export const accessLogs: readonly string[] = services
  .filter(({ hasAccessLog }) => hasAccessLog)
  .map(({ name }) => `${name}.log`);

export const accessLogOf = (service: string): string | null =>
  accessLogs.find((file) => file === `${service}.log`) ?? null;
