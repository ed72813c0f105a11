import type { ClusterSettings } from '@krillmanager/core';
import type { Lab } from '@krillmanager/testkit/lab';
import type { ServingCertificates } from '@krillmanager/tls/testing/serving-certificates';
import type { Answer, Asked } from './fetched.ts';
import type { Publication } from './publication.ts';
import type { ServingNode } from './serving-node.ts';

/** Two serving nodes, and what their suites need. */
export interface Scene {
  readonly lab: Lab;
  readonly h1: ServingNode;
  readonly h2: ServingNode;
  /** Asks the first node by default. */
  readonly ask: (uri: string, asked?: Partial<Asked>) => Promise<Answer>;
  /** PEM file with our authority. */
  readonly authority: string;
  readonly settings: ClusterSettings;
  readonly certificates: ServingCertificates;
  readonly publication: Publication;
}
