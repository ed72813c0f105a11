export { exceedsShare } from '../checks/hold-rule.ts';
export { compareBySnapshot } from '../checks/removal.ts';
export { hasPayloads } from '../checks/removal-change.ts';
export { eachObject, type PathOrFd } from '../rrdp/scan-file.ts';
export {
  allChildren,
  childAt,
  children,
  type Element,
  readElement,
  readTime,
  signedContent,
  tags,
} from './der.ts';
export { manifestTimes } from './next-update.ts';
export { readExtensions, readPayloads } from './read-payloads.ts';
