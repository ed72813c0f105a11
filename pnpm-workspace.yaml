packages:
  - packages/*
# testkit brings the Node for this processor. At the root, "npm install -g" would install it, too.
publicHoistPattern:
  - node-linux-*
saveExact: true
pmOnFail: ignore
allowBuilds:
  "@swc/core": false
  cpu-features: false
  protobufjs: false
  ssh2: false
  "@parcel/watcher": false
