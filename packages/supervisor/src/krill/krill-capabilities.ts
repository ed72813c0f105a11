import { capabilitiesOf, type KrillCapabilities } from '@krillmanager/core';

/** Krill's image has this variable (docker/krill/Dockerfile). */
export const krillCapabilities = (): KrillCapabilities =>
  capabilitiesOf(process.env['KRILLMANAGER_KRILL_PATCHES']?.split(',') ?? []);
