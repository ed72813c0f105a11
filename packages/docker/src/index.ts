export { containerLogs, type Frame, type ReadContainerLog } from './container-output.ts';
export { dockerContainers } from './docker-containers.ts';
export { dockerSwarm } from './docker-swarm.ts';
export { imagesToLoad, loadImages } from './load-images.ts';
