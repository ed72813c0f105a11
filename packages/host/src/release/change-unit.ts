import { paths, type ReleaseChange } from '@krillmanager/core';

export const changeUnit = 'krillmanager-release.service';
export const changeUnitFile = `/etc/systemd/system/${changeUnit}`;
export const changeFile = `${paths.local}/release-change.json`;

/** It is enabled, so that the change goes on after a power loss, even without an agent. */
export const changeUnitText = ({ from, to }: ReleaseChange): string => `[Unit]
Description=Krill Manager changes its release from ${from} to ${to}
Wants=network-online.target docker.service
After=network-online.target docker.service
StartLimitIntervalSec=0

[Service]
ExecStart=${paths.releases}/${from}/krillmanager change-release
Restart=on-failure
RestartSec=5
UMask=0022

[Install]
WantedBy=multi-user.target
`;
