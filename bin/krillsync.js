#!/usr/bin/env node
// Old syntax only, so that an old Node can say that it is too old.
if (Number(process.versions.node.split('.')[0]) < 26) {
  process.stderr.write(`✗ krillsync needs Node 26 or newer, and this is ${process.version}\n`);
  process.exit(1);
}
import('./run-krillsync.js');
