const file = '/root/lab-join-secret';

/** A shell line. `Cluster` runs it on each host that it installs. */
export const writeJoinSecret = `echo ${'lab-join-secret-'.repeat(2)} | install -m 600 /dev/stdin ${file}; sync ${file}`;

/** For the slave's `init` and for the master's. */
export const withJoinSecret = `--join-secret-file=${file}`;
