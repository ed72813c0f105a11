/*
 * Limits for the source. The largest real repositories (2025) have snapshots of 500 MB, 144 deltas
 * and objects below 4 MB. Relying parties accept objects up to 20 MB.
 */
export const objectMaxBytes = 20 * 1024 * 1024;
export const deltasMaxCount = 20_000;
export const elementsMaxCount = 5_000_000;
export const tagMaxBytes = 8 * 1024;
export const uriMaxBytes = 2048;
export const segmentMaxBytes = 255;
export const segmentsMaxCount = 64;

export const chunkBytes = 1024 * 1024;
