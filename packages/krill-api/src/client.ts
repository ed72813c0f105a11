import { type Annotation, annotationHeaders } from './annotations.ts';
import type {
  AspaDefinition,
  AspaUpdate,
  BgpEntry,
  CaInfo,
  CaIssues,
  ChildInfo,
  ExportedChild,
  HistoryRecord,
  ObjectLimits,
  ParentContact,
  ParentStatus,
  PayloadOrder,
  RejectedObject,
  RepositoryDetails,
  RepositoryStats,
  RepositoryStatus,
  RevocationWaits,
  RoaConfiguration,
  RoaUpdate,
} from './answers.ts';
import { KrillApiError, type KrillTransport } from './transports.ts';

/** Krill's API. Each call throws if Krill refuses it, or does not answer. */
export function krillApi(send: KrillTransport) {
  const json = async <T>(path: string): Promise<T> => JSON.parse(String(await send(path, 'GET')));
  const get = <T>(path: string) => json<T>(`/api/v1/${path}`);
  const post = (path: string, body?: object) => send(`/api/v1/${path}`, 'POST', body);
  const change = (path: string, body: object, annotation: Annotation = {}) =>
    send(`/api/v1/${path}`, 'POST', body, annotationHeaders(annotation));
  return {
    health: () => send('/health', 'GET'),
    /** Only a test bed has a trust anchor. */
    trustAnchor: (file: 'ta.tal' | 'ta.cer') => send(`/ta/${file}`, 'GET'),
    repositoryStats: () => json<RepositoryStats>('/stats/repo'),
    /** All publishers, also those without objects, which the statistics may leave out. */
    publishers: async () =>
      (await get<{ publishers: readonly { handle: string }[] }>('pubd/publishers')).publishers.map(
        ({ handle }) => handle,
      ),
    /** Krill sends the content of these objects, too, so the answer may be large. */
    publishedUris: async (publisher: string) =>
      (
        await get<{ current_files: readonly { uri: string }[] }>(`pubd/publishers/${publisher}`)
      ).current_files.map(({ uri }) => uri),
    /**
     * Writes the files of the current serial. Krill has no call for that, but does it after each
     * deletion. No object can match this one, because no repository has that reserved name.
     */
    writeRepository: () =>
      post('pubd/delete', { base_uri: 'rsync://nothing.invalid/nothing/nothing' }),
    resetSession: () => post('pubd/session_reset'),
    /** Deletes objects of any publisher. A URI with a slash at its end means all objects below it. */
    deleteObjects: (uri: string) => post('pubd/delete', { base_uri: uri }),
    /** Only with the capability `limitsObjects`. @returns by publisher, why its last message was refused */
    limitObjects: async (limits: ObjectLimits) =>
      new Map(
        Object.entries<RejectedObject>(JSON.parse(String(await post('pubd/limits', limits)))),
      ),

    cas: async () =>
      (await get<{ cas: readonly { handle: string }[] }>('cas')).cas.map(({ handle }) => handle),
    issues: async () =>
      (await get<{ cas: Readonly<Record<string, CaIssues>> }>('bulk/cas/issues')).cas,
    syncAll: (whom: 'parent' | 'repo') => post(`bulk/cas/sync/${whom}`),
    /** Every CA issues a new manifest. */
    forcePublish: () => post('bulk/cas/force_publish'),

    /** Only with the capability `replacesPostdated`: replaces the objects that are not valid yet. */
    replacePostdated: (ca: string) => post(`cas/${ca}/reissue`),

    /** These two need the capability `delaysRevocation`. */
    revocationWaits: () => get<RevocationWaits>('bulk/cas/revocation_waits'),
    revokeOldKey: (ca: string) => post(`cas/${ca}/keys/roll_revoke`),

    addCa: (handle: string) => post('cas', { handle }),
    ca: (ca: string) => get<CaInfo>(`cas/${ca}`),
    /** The ROAs with their signed objects. For a large CA, this answer can exhaust an unpatched Krill's memory. */
    roas: (ca: string) => get<readonly RoaConfiguration[]>(`cas/${ca}/routes`),
    /** The ROAs without their signed objects. Null if Krill lacks the patch `configured-roas`, or the CA. */
    configuredRoas: (ca: string) =>
      get<readonly RoaConfiguration[]>(`cas/${ca}/routes/configured`).catch(nullIfUnknown),
    updateRoas: (ca: string, update: RoaUpdate, annotation?: Annotation) =>
      change(`cas/${ca}/routes`, update, annotation),
    aspas: (ca: string) => get<readonly AspaDefinition[]>(`cas/${ca}/aspas`),
    updateAspas: (ca: string, update: AspaUpdate, annotation?: Annotation) =>
      change(`cas/${ca}/aspas`, update, annotation),
    /** Whether Krill has the patch `authors`. Another Krill ignores an annotation. */
    keepsAnnotations: async () =>
      (await send('/api/v1/annotations', 'GET').catch(nullIfUnknown)) !== null,
    history: (ca: string, rows: number, offset: number) =>
      get<{ total: number; commands: readonly HistoryRecord[] }>(
        `cas/${ca}/history/commands/${rows}/${offset}`,
      ),
    /** Only for a command that changes ROAs or ASPAs. */
    commandOrder: async (ca: string, version: number) =>
      (await get<{ details: PayloadOrder }>(`cas/${ca}/history/details/${version}`)).details,
    /** Changes nothing. It considers only ROAs and routes within the prefixes of the update. */
    analyseRoas: async (ca: string, update: RoaUpdate): Promise<readonly BgpEntry[]> =>
      JSON.parse(String(await post(`cas/${ca}/routes/analysis/dryrun`, update))),
    /** Whether a Krill that has just started is still fetching its BGP data. False without the patch `bgp-loading`. */
    isLoadingBgp: async (ca: string) =>
      (await get<boolean>(`cas/${ca}/routes/analysis/loading`).catch(nullIfUnknown)) === true,
    /** XML of RFC 8183. */
    request: (ca: string, as: 'child' | 'publisher') =>
      send(`/api/v1/cas/${ca}/id/${as}_request.xml`, 'GET'),
    sync: (ca: string, whom: 'parents' | 'repo') => post(`cas/${ca}/sync/${whom}`),
    repository: (ca: string) => get<RepositoryDetails>(`cas/${ca}/repo`),
    repositoryStatus: (ca: string) => get<RepositoryStatus>(`cas/${ca}/repo/status`),

    child: (ca: string, child: string) => get<ChildInfo>(`cas/${ca}/children/${child}`),
    suspendChild: (ca: string, child: string, suspend: boolean) =>
      post(`cas/${ca}/children/${child}`, { suspend }),
    /** Only for a CA with one resource class, and a child with one certificate. */
    exportChild: (ca: string, child: string) =>
      get<ExportedChild>(`cas/${ca}/children/${child}/export`),
    importChild: (ca: string, child: ExportedChild) =>
      post(`cas/${ca}/children/${child.name}/import`, child),
    removeChild: (ca: string, child: string) =>
      send(`/api/v1/cas/${ca}/children/${child}`, 'DELETE'),

    parentStatuses: (ca: string) =>
      get<Readonly<Record<string, ParentStatus>>>(`cas/${ca}/parents`),
    parent: (ca: string, parent: string) => get<ParentContact>(`cas/${ca}/parents/${parent}`),
    removeParent: (ca: string, parent: string) =>
      send(`/api/v1/cas/${ca}/parents/${parent}`, 'DELETE'),
    addParent: (ca: string, handle: string, contact: ParentContact) => {
      const { service_uri, parent_handle, child_handle, id_cert } = contact;
      const response = {
        service_uri,
        parent_handle,
        child_handle,
        id_cert: id_cert.base64,
        tag: null,
      };
      return post(`cas/${ca}/parents`, { handle, response });
    },
  };
}

function nullIfUnknown(error: unknown): null {
  if (error instanceof KrillApiError && error.status === 404) return null;
  throw error;
}

export type KrillApi = ReturnType<typeof krillApi>;

/** For a caller to whom a silent Krill is no error. */
export const ifAnswered = <T>(call: Promise<T>): Promise<T | null> => call.catch(() => null);
