import { onVolume, type ServerPair, type VolumeFiles } from '@krillmanager/core';

/** Reads the volume, not this node's copy: so a node that lacks the volume too passes on no old certificate. */
export async function readServerPair(files: VolumeFiles): Promise<ServerPair | null> {
  const certificate = await files.read(onVolume.certificate);
  const key = await files.read(onVolume.certificateKey);
  return certificate === null || key === null ? null : { certificate, key };
}
