export { exceedsShare } from '@krillmanager/krillsync/objects';
export { publishedRoa } from './roa-text.ts';
export { lostObjects, readSnapshot, roaPayloads } from './snapshot-payloads.ts';
