// The parts of Krill 0.16's answers that we use.

import type { RepositoryVersion, ResourceSet } from '@krillmanager/core';

export interface CaInfo {
  readonly repo_info: { readonly sia_base: string } | null;
  readonly parents: readonly { readonly handle: string }[];
  readonly resources: ResourceSet;
  readonly resource_classes: Readonly<Record<string, ResourceClass>>;
  readonly children: readonly string[];
}

interface ResourceClass {
  readonly parent_handle: string;
  /** By the phase of the key rollover. */
  readonly keys: Readonly<Record<string, Partial<Record<KeyRole, CertifiedKey>>>>;
}

type KeyRole = 'active_key' | 'new_key' | 'old_key';

interface CertifiedKey {
  readonly incoming_cert: {
    readonly key: string;
    readonly rpki_manifest: string;
    readonly rpki_notify: string | null;
    readonly validity: { readonly not_after: string };
  };
}

/** A CA that has activated a new key, and does not have the old one revoked yet. */
export interface RevocationWait {
  readonly ca: string;
  readonly since: string;
  readonly until: string;
  /** The repository at `sia_base` has accepted the new key's objects. */
  readonly accepted: boolean;
  readonly sia_base: string;
}

export interface RevocationWaits {
  readonly waits: readonly RevocationWait[];
  /** The first version of Krill's repository that has, or will have, all that it has accepted. */
  readonly version: RepositoryVersion | null;
}

export interface ChildInfo {
  readonly state: 'active' | 'suspended';
  readonly entitled_resources: ResourceSet;
}

/** Krill's answer also has the child's identity and key, which an import needs. */
export interface ExportedChild {
  readonly name: string;
  readonly resources: ResourceSet;
}

export interface RoaPayload {
  readonly asn: number;
  readonly prefix: string;
  readonly max_length: number;
}

/** An earlier Krill, and a stored command, may lack the maximum length. */
export interface RoaConfiguration extends Omit<RoaPayload, 'max_length'> {
  readonly max_length?: number | null | undefined;
  readonly comment?: string | null | undefined;
}

export interface AspaDefinition {
  readonly customer: number;
  readonly providers: readonly number[];
}

export interface AspaUpdate {
  readonly add_or_replace: readonly AspaDefinition[];
  readonly remove: readonly number[];
}

export interface HistoryRecord {
  readonly actor: string;
  /** Milliseconds since the epoch. */
  readonly timestamp: number;
  readonly version: number;
  readonly summary: {
    readonly msg: string;
    readonly label: string;
    readonly args: Readonly<Record<string, string>>;
  };
  /** It has the key "Ok" if the command succeeded. */
  readonly effect: object;
}

/** What a command that changes ROAs or ASPAs has ordered. */
export type PayloadOrder =
  | {
      readonly type: 'roa_definition_updates';
      readonly updates: Readonly<Record<'added' | 'removed', readonly RoaConfiguration[]>>;
    }
  | { readonly type: 'aspas_update'; readonly updates: AspaUpdate }
  | {
      readonly type: 'aspas_update_existing';
      readonly customer: number;
      readonly update: Readonly<Record<'added' | 'removed', readonly number[]>>;
    }
  | { readonly type: 'aspa_remove'; readonly customer: number };

export interface RepositoryStatus extends Exchanges {
  readonly published: readonly { readonly uri: string; readonly base64: string }[];
}

export interface RoaUpdate {
  readonly added: readonly (RoaPayload & { readonly comment?: string })[];
  readonly removed: readonly RoaPayload[];
}

/** A ROA or an announced route, in Krill's comparison with BGP. */
export interface BgpEntry {
  readonly asn: number;
  readonly prefix: string;
  /** Such as "roa_seen" or "announcement_invalid_asn". */
  readonly state: string;
}

export interface Issue {
  readonly msg: string;
}

export interface CaIssues {
  readonly repo_issue: Issue | null;
  readonly parent_issues: readonly { readonly parent: string; readonly issue: Issue }[];
}

/** A CA's last exchange with a parent or a repository. */
export interface Exchanges {
  readonly last_exchange: {
    /** Seconds since the epoch. */
    readonly timestamp: number;
    readonly result: 'Success' | { readonly Failure?: Issue };
  } | null;
}

export interface ParentStatus extends Exchanges {
  readonly classes: readonly { readonly issued_certs: readonly { readonly cert: string }[] }[];
}

export interface ParentContact {
  readonly service_uri: string;
  readonly parent_handle: string;
  readonly child_handle: string;
  readonly id_cert: { readonly base64: string };
}

export interface RepositoryDetails {
  readonly contact: { readonly server_info: { readonly service_uri: string } };
}

export interface RepositoryStats {
  readonly session: string;
  readonly serial: number;
  readonly last_update: string;
  readonly rsync_base: string;
  /** With the changes that wait for the next serial. Each object's size is rounded up to 3 bytes. */
  readonly publishers: Readonly<Record<string, PublisherStats>>;
}

interface PublisherStats {
  readonly objects: number;
  readonly size: number;
  readonly manifests?: readonly { readonly next_update: string }[];
}

export interface ObjectLimits {
  readonly publishers: readonly string[];
  readonly min_bytes: number;
  readonly max_bytes: number;
  readonly max_uri_length: number;
  readonly max_name_length: number;
}

export interface RejectedObject {
  /** Its first 300 characters. */
  readonly uri: string;
  /** A phrase that follows the URI in a message. */
  readonly reason: string;
  readonly time: string;
}
