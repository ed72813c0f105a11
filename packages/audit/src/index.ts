export { exceedsShare } from '@krillmanager/rrdp/changes/hold-rule';
export { publishedRoa } from './roa-text.ts';
export { lostObjects, readSnapshot, roaPayloads } from './snapshot-payloads.ts';
