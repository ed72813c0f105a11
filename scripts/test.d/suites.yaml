# All suites. The suite NAME is the file NAME.lab.test.ts, or NAME.full.lab.test.ts if the name "lab" leaves it out.
#
# needs     root; krill: a real one on loopback; hosts: the lab; vm: an emulated machine, with nothing beside it;
#           optimised: the Krill of a release; unpatched (a second Krill), routinator, pebble, syft: these are compiled first
#           browser: Chromium; clone: KRILLMANAGER_KRILL_CLONE names a clone of Krill
# releases  earlier releases that it builds from the history
# replacesCluster  scripts/test runs it where hosts cannot run
# minutes   measured on two cores with warm caches. "scripts/test --all" prints them
# proves    what its tests show
# longFiles the test files that take the most CPU time, longest first. The README's command runs every fourth, by its seed
# paths     a changed file that begins with one of them selects the suite. So does the suite's own file, and each
#           file that it imports by a relative path or from the helpers of tests.
#           A page selects it only if one of its code blocks has changed.
#           A product file that no suite lists selects each suite with a path or its own file in that package

unit:
  needs: []
  minutes: 11
  proves: Each package by itself, and the commands on a simulated cluster
  longFiles:
    - packages/{storage/src/survivors/repair-rules,simulation/src/membership,storage/src/survivors/repair-survivors,simulation/src/converge}
    - scripts/test.d/main
    - packages/{backup/src/retention/off-site,simulation/src/upgrade-defaults,simulation/src/restore}
    - packages/{simulation/src/changing-lists,supervisor/src/supervise,simulation/src/absent-node,simulation/src/a-year}
    - packages/{host/src/firewall/real-firewalls,simulation/src/migration,health/src/shut-out/simulation,supervisor/src/supervise.refusal}
    - packages/{e2e/src/monitoring/alerts,host/src/firewall/foreign/client-access,e2e/src/web/caching,simulation/src/replaced-servers}
    - packages/krillsync/src/source/{hostile-https,hold-peers}
    - packages/simulation/src/{backup-verbs,storage-tls,upgrade,copies,recovery}
    - packages/{krillsync/src/update/crash,cli/src/wizard/wizard,e2e/src/web/probe-self,simulation/src/changed-servers,simulation/src/stop}
    - packages/simulation/src/{own-settings,plan-review}
    - packages/{storage/src/brick/rewrite/remove-without-gfid,e2e/src/web/download-limits,e2e/src/workspace/pins}
    - packages/krillsync/src/{source/hostile-source,checks/removal.property}
cluster:
  needs: [hosts]
  minutes: 7
  proves: "The quickstart, what validators get over RRDP and over rsync, a failover, a power cut and a restore"
manual:
  needs: []
  minutes: 1
  proves: The part of `unit` that reads documents. It checks links, generated tables and examples

# Without hosts

acme:
  needs: [pebble]
  minutes: 1
  proves: Certificates come from pebble, the test server of Let's Encrypt, through a real NGINX and a proxy
  paths:
    - packages/tls/src/{acme,certificates}
    - templates/nginx.conf
status-page:
  needs: [browser]
  minutes: 1
  proves: In Chromium, the status page updates itself, works without JavaScript, and shows names and log lines as text
  paths:
    - packages/agent/src/api/status-page
    - templates/status
audit:
  needs: [krill]
  replacesCluster: true
  minutes: 1
  proves: "The audit and rpki-client agree about a real Krill's files: behind, damaged, from before a key rollover, with fewer resources"
  paths:
    - packages/{audit,rrdp,core/src/status/audit,core/src/status/ca-audit}
    - packages/krill-data/src/{cas,read-ca,published-files,repository}
audit-parent:
  needs: [krill]
  minutes: 3
  proves: The audit and rpki-client agree about the manifests of a parent in another Krill, also with 30,000 entries. A mismatch is fetched again
  paths:
    - packages/{audit/src/fetch,audit/src/validate,audit/src/read-objects,rrdp/src/objects/der}
audit-remedies:
  needs: [krill]
  minutes: 2
  proves: The commands in the audit's table of reasons repair their causes, in a Krill below a second one
  paths:
    - packages/{audit/src/compare/compare-ca,audit/src/compare/classify-payloads,audit/src/validate/evaluate-key,core/src/status/audit-faults}
    - docker/{krill,images.lock.json}
ca-life:
  needs: [krill, unpatched, routinator]
  minutes: 7
  proves: A Krill below a second one, krillsync's hold and the audit go through 19 random events, among them bursts, suspensions, reverts and a publisher that misbehaves. rpki-client and Routinator follow over RRDP with their caches, and have to agree with the audit. Both Krills then roll keys and change repositories with dead or silent servers, and the patched one is never worse. `KRILLMANAGER_EVENTS=300` gives a longer run
  paths:
    - packages/{audit,krillsync/src/checks,rrdp/src/changes}
    - docker/{krill,images.lock.json}
    - packages/supervisor/src/{publishers,suspensions,reissue}
container:
  needs: []
  minutes: 2
  proves: The tests that kill Krill's supervisor pass below a process that reaps no orphans, as in a plain container
  paths:
    - packages/host/src/system/is-process-running
    - packages/supervisor/src/{supervise,watch/watch-krill,krill/krill-process,export/export-socket,testing/krill-stage,testing/stage}
fault-sequences:
  needs: []
  minutes: 7
  proves: In 500 simulated sequences of a fault, its relapse, an agent's restart and a command, changes go on, content is fresh, and no healthy node is shut out. `--full` has 2,000
  paths:
    - packages/simulation/src/{simulated-machine,simulated-tasks}
    - packages/{core/src/degraded,health/src/shut-out/decide,health/src/shut-out/thresholds}
hundred-backups:
  needs: [root, krill, optimised]
  minutes: 3
  proves: Ten backups of a busy Krill are complete, or a hundred with `--full`. Each is read by another Krill
  paths:
    - packages/{backup/src/archive,krill-data/src/export,supervisor/src/export,backup/src/source/export-at-rest}
    - packages/e2e/src/backup/{lone-krill,list-backup}
    - docker/krill
initialise:
  needs: [root, krill]
  minutes: 1
  proves: A first start of a real Krill that is killed repeatedly resumes where it stopped. With `--full`, it is killed at each write. A repository alone survives a kill, and refuses lost data
  paths:
    - packages/supervisor/src/{watch/checkup,watch/watch-ca,trial/dry-run-krill}
    - packages/supervisor/src/{initialise,guard,supervise,krill/run-krill,testing/real-supervisor,testing/kill-at-write}
    - packages/krill-data/src/start
    - docker/{krill,images.lock.json}
interrupted-krill:
  needs: [root, krill]
  minutes: 2
  proves: A real Krill is killed within a call (with `--full`, at each write of each call in a CA's life), or a write fails, or a name is too long. It keeps what it has accepted, and publishes what it lists
  paths:
    - packages/krill-data/src/{start,check-data,find-damage,tasks}
    - packages/supervisor/src/testing/kill-at-write
    - docker/{krill,images.lock.json}
krills-own-tests:
  needs: [root, clone]
  minutes: 7
  proves: Krill's unit and functional tests pass with our patches, and so do the tests in the patches
  paths:
    - "{docker/krill/patches,docker/krill/Cargo.lock,docker/images.lock.json,scripts/krill-tests}"
lifetimes:
  needs: [root, krill]
  minutes: 1
  proves: With the lifetimes for a weekend, rpki-client has a real Krill's ROAs 72 hours after the worst moment for an outage. With Krill's defaults it has none
  paths:
    - packages/core/src/config/krill-settings
    - docker/{krill,images.lock.json}
local-node:
  needs: [krill]
  replacesCluster: true
  minutes: 1
  proves: "`scripts/quickstart --local` serves valid ROAs, and `--stop` leaves nothing"
  paths:
    - "{scripts/quickstart,bin,templates/nginx.conf,templates/rsyncd.conf,packages/e2e/src/local-node}"
older-data:
  needs: [root, krill, optimised]
  minutes: 1
  proves: A real Krill rehearses data. A CA from before a key rollover gets a certificate from another Krill again
  paths:
    - packages/{krill-data/src/restore,supervisor/src/trial}
    - docker/{krill,images.lock.json}
    - packages/krill-data/src/{layout,stored-json,manifests}
publishers:
  needs: [root, krill]
  minutes: 3
  proves: A publisher that is no Krill sends objects that validators refuse, or keeps growing. The objects are removed, Krill refuses the next ones, and the publisher is named
  paths:
    - packages/{supervisor/src/publishers,core/src/base/validator-limits,krill-data/src/snapshot-objects}
    - docker/{krill,images.lock.json}
real-krill:
  needs: [root, krill, optimised]
  minutes: 2
  proves: A real Krill validates settings, and logs in to SoftHSM. It compares ROAs with a dump on loopback, and keeps deltas for four hours. It is killed if it hangs, and not if it is busy. It passes the trial of another version
  paths:
    - packages/{krill-api,core/src/config/parse/krill-,core/src/config/risks/krill-,core/src/config/krill-settings}
    - docker/{krill,images.lock.json}
    - packages/supervisor/src/{watch/watch-hang,watch/detect-hang,watch/krill-activity,trial}
users:
  needs: [krill]
  minutes: 1
  proves: With a real Krill, the role for ROAs changes nothing else. A new password, a removal and a new admin token end what was valid, and a restart does not
  paths:
    - packages/cli/src/{commands/users,users/}
    - packages/{core/src/records/krill-logins,core/src/config/risks/krill-users,trial/src/applied-logins}
    - packages/supervisor/src/krill/{end-logins,krill-configuration}
    - docker/krill
reissue:
  needs: [root, krill, routinator]
  minutes: 2
  proves: A real Krill is reverted, or runs 2 hours to 100 days ahead under libfaketime. rpki-client and Routinator follow with their caches, also from ten serials ahead and through a burst. A CA loses its directory
  paths:
    - packages/{supervisor/src/reissue,krill-data/src/start,krill-data/src/restore,krillsync/src/rrdp/plan}
    - packages/krill-data/src/{manifests,reissue-manifests,store-lock}
    - docker/{krill,images.lock.json}
    - packages/{cli/src/commands/reissue,plan/src/scopes/plan-reissue}
repository-writes:
  needs: [root, krill]
  minutes: 1
  proves: A real Krill renames one file for a publication, and four for a serial. A kill before the serial, or within the daily compaction, loses no object. A start needs only the changes since a recent snapshot
  paths:
    - packages/krill-data/src/start
    - packages/supervisor/src/testing/kill-at-write
    - docker/{krill,images.lock.json}
review-hold:
  needs: [krill]
  replacesCluster: true
  minutes: 1
  proves: "With a real Krill and rpki-client: a new origin AS and a transfer are no loss, and a removal is"
  paths:
    - packages/{krillsync/src/checks,rrdp/src/changes}
revoke-old-key:
  needs: [root, krill, unpatched]
  minutes: 1
  proves: The command with both Krills, also before the activation and with a dead parent
  paths:
    - "{packages/cli/src/commands/revoke-old-key,docker/krill}"
roas:
  needs: [krill]
  minutes: 1
  proves: "`roas` and `aspas` on a node, with a real Krill and krillsync's hold, up to 10,000 rows. The history has authors and messages"
  paths:
    - packages/audit/src/{origin-validation,payload-text,read-objects,resources,roa-text,served-payloads}
    - packages/{roas,cli/src/roas,cli/src/commands/roas,krill-api,krill-data/src/payload-commands,krillsync/src/checks,rrdp/src/changes}
    - docker/krill/patches/data/{16-short-comments,19-authors}
roas-in-ci:
  needs: [krill]
  minutes: 3
  proves: "The client that npm installs from git, as a user without root. Logins, TLS, a lost Krill, an overtaken job, the hold, and a Krill without our patches"
  paths:
    - packages/{roas,cli/src/roas,cli/src/commands/roas,krill-api}
    - "{bin,package.json,docs/roas-in-ci.md,docker/krill/patches/data/19-authors,docker/krill/patches/speed/26-configured-roas}"
pipeline:
  needs: [krill]
  minutes: 2
  proves: "The manual's jobs for GitLab and GitHub, with git, real logins and a BGP dump on loopback: a typo, a revert, an emergency change and late jobs"
  paths:
    - packages/{roas,cli/src/roas,cli/src/commands/pipeline}
    - "{docs/roas-in-ci.md,docker/krill/patches/data/17-bgp-loading}"
gaps:
  needs: [krill]
  minutes: 1
  proves: A real Krill stops reading at a lost command or change set, and reads on once a restore has closed that gap
  paths:
    - packages/krill-data/src/{find-damage,restore/close-gaps}
own-routes:
  needs: [krill]
  minutes: 1
  proves: With a real Krill and a dump on loopback, only own invalid routes are reported. A real Prometheus fires and clears the alerts for them and for old images
  paths:
    - packages/roas/src/{check-bgp,invalid-routes,jobs,routes-record,tasks}
    - packages/audit/src/origin-validation
    - packages/agent/src/api/metrics
    - docs/monitoring/alerts.yml
rollovers:
  needs: [root, krill, unpatched]
  minutes: 1
  proves: An old key stays valid until the new key's objects are served, or until the limit or the command. Certificates are renewed meanwhile. A former repository delays nothing
  paths:
    - packages/{supervisor/src/exchanges,krill-data/src/exchanges}
    - docker/{krill,images.lock.json}
silent-servers:
  needs: [root, krill, unpatched]
  minutes: 7
  proves: The parent of 20 CAs, or a repository, takes requests and does not answer. All else is published, the server is reported, and a late answer counts. A long task stalls no TLS handshake. An unpatched Krill takes over the queue, and publishes after one timeout
  paths:
    - packages/{supervisor/src/exchanges,supervisor/src/watch/publication,krill-data/src/exchanges}
    - docker/{krill,images.lock.json}
strangers:
  needs: [root, krill, unpatched]
  minutes: 1
  proves: A real Krill refuses a stranger's large message within the memory that the limits assume
  paths:
    - packages/core/src/services/request-limits
    - docker/{krill,images.lock.json}
suspended-child:
  needs: [root, krill, unpatched]
  minutes: 2
  proves: A child that was suspended once keeps its certificate at its parent's key rollover or transfer, or gets it back
  paths:
    - packages/{supervisor/src/suspensions,krill-data/src/child-certificates}
    - docker/{krill,images.lock.json}
withdrawals:
  needs: [krill]
  minutes: 1
  proves: With a real Krill, a third party's own withdrawal passes the hold, and the operator's removals do not. A stranger named `ta` harms nobody
  paths:
    - packages/{supervisor/src/publishers,core/src/status/publishers,krill-data/src/withdrawals}
    - docker/{krill,images.lock.json}
unpatched:
  needs: [root, krill, unpatched, routinator]
  minutes: 1
  proves: The supervisor repairs an unpatched Krill after a revert, after two manifests within a second, and after requests for unknown CAs
  paths:
    - packages/supervisor/src/{reissue,unpatched}
    - packages/krill-data/src/{manifest,reissue-manifests,store-lock}
    - docker/images.lock.json

# The parts, on hosts

contracts:
  needs: [hosts]
  minutes: 2
  proves: The contracts also hold on real dockerds, Swarms and glusterds of three hosts. So the fakes behave like the real daemons
  paths:
    - packages/core/src/{ports/containers,ports/storage-pool,ports/swarm}
    - packages/{storage/src/pool,docker}
host:
  needs: [hosts]
  minutes: 2
  proves: Mount, immutable mount point, a volume that hangs, units, watchdog, firewall and names on a real host
  paths:
    - packages/host/src/{facts,files/confined-files,files/host-names,firewall,system/systemd-units}
    - packages/{cli/src/open-cluster-ports,storage/src/volume}
    - templates/units
lab-guard:
  needs: [hosts]
  minutes: 1
  proves: A program that uses a lab sends nothing to the default route while that lab is down. It runs in a network namespace
  paths:
    - "{scripts/lab.d/guard,packages/testkit/src/lab}"
lab-script:
  needs: [hosts]
  minutes: 1
  proves: "The lab itself: `down` leaves nothing, `up` repairs a crash, a host cannot write to the machine's files"
  paths:
    - scripts/lab
locks:
  needs: [hosts]
  minutes: 2
  proves: Krill's supervisor runs on two of three hosts, and only one Krill at a time. Bricks restart, the supervisor is killed, its host is partitioned or frozen, and the volume hangs
  paths:
    - packages/{core/src/config/policy,storage/src/volume/volume-lock,supervisor,krill-locks}
release:
  needs: [hosts]
  minutes: 2
  proves: The archive installs, twice and over an older one. Each image runs its program, read-only. Krill's loads an HSM's library of the machine's Debian
  paths:
    - scripts/{release,build,images}
    - "{docker,templates/units,packages/core/src/services/container-spec,packages/core/src/base/canonical-json}"
    - "{pnpm-lock.yaml,package.json,scripts/cargo-tool}"
serving:
  needs: [hosts]
  minutes: 6
  proves: "Headers, limits and refusals of NGINX and rsyncd, on two hosts without a cluster. The rsync tree switches during transfers. Caches in front stay fresh"
  paths:
    - templates/{nginx,rsyncd}
    - docker/{nginx,rsyncd,images.lock.json}
    - packages/core/src/{config/access,services/caching,config/limits,config/nginx-directives,services/serving-}
    - packages/krillsync/src/{tree,daemon}
    - packages/host/src/files/render-template

# One server

apt-repository:
  needs: [hosts, optimised, syft]
  releases: ["9f153c8f"]
  minutes: 5
  proves: A release is signed with a throw-away key, and its SBOM has all kinds of parts. A new Debian without a compiler installs it as the README says, upgrades, rolls back, and refuses an altered package or index
  paths:
    - scripts/{package,go-tool,build.d/bundle}
    - README.md
backup:
  needs: [hosts, routinator]
  minutes: 3
  proves: Backups made under load are restored, validators follow with their caches, and a plain Krill is migrated, on one host
  paths:
    - packages/{backup,tasks/src/job,cli/src/jobs}
    - packages/{cli/src/commands/backup,krill-data/src/export,supervisor/src/export,backup/src/source/export-at-rest}
    - packages/{restore,cli/src/restore,cli/src/wizard/read-origin,krill-data/src/restore}
    - packages/host/src/files/{without,remove}-links
    - packages/krill-data/src/{layout,stored-json}
first-roa:
  needs: [hosts, routinator]
  minutes: 2
  proves: "The first ROA: a new server, a second one as its RIR, and rpki-client"
  paths:
    - packages/{core/src/status/next-steps,supervisor/src/watch/watch-ca,supervisor/src/initialise,cli/src/krillc}
crowd:
  needs: [hosts]
  minutes: 8
  proves: A node and a mirror hold 1,000 slow downloads within their memory, sockets included, and rpki-client validates meanwhile. More get 503. A busy NGINX is not restarted
  paths:
    - templates/nginx.conf
    - packages/core/src/services/{download-limits,request-limits}
    - packages/agent/src/{tasks/serving/unsent-data,status/service-health}
    - packages/host/src/system/sysctl
mirror:
  needs: [hosts, routinator]
  minutes: 4
  proves: "A mirror of one node: wrong origins, validators, no key, files that it lacks, `probe`, a power cut without its origin, a high-latency link"
  paths:
    - packages/cli/src/{init/mirror,init/try-origins}
    - packages/probe
    - packages/audit/src/follow/probe-self
    - packages/core/src/services/mirror
    - packages/plan/src/scopes/plan-mirror
    - packages/{krillsync/src/source,agent/src/tasks/serving/origins}
    - templates/nginx.conf
    - packages/audit/src/follow
leaving:
  needs: [hosts, unpatched]
  minutes: 5
  proves: The guide to leaving runs as written, while rpki-client watches. A CA moves to its RIR's repository, to a plain Krill and to other names without losing a ROA. Then its delegation ends, and no key is left
  paths:
    - docs/{leaving,install}.md
    - packages/cli/src/{leave,commands/leave}
moved-krill:
  needs: [hosts, optimised, routinator]
  minutes: 4
  proves: A Krill 0.9.6 is migrated by the wizard, and a Krill 0.13.1 by `restore`. A Krill 0.16.2 is tried and migrated. Then one with users, an HSM, long manifests and RRDP at `/`
  paths:
    - packages/{restore,cli/src/restore,cli/src/wizard/read-origin,krill-data/src/restore}
    - packages/{krill-data/src/version,testkit/src/fixtures}
    - docs/moving-in.md
    - docker/krill
off-site:
  needs: [hosts, routinator]
  minutes: 4
  proves: Logs reach a remote once, after its absence and a power cut. A backup is copied there, encrypted, and a new server restores it. A remote without encryption is refused, and gets none. The probe finds the server healthy
  paths:
    - packages/backup/src/{retention/archive-origin,retention/cleartext-remote,retention/copies-record,retention/off-site,retention/remote-copies,tasks/check-encryption,tasks/off-site}
    - packages/{audit/src/tasks/self-probe,host/src/programs/rclone,logs}
    - docs/backup-and-restore.md
package:
  needs: [hosts, optimised]
  releases: ["9f153c8f"]
  minutes: 10
  proves: "The Debian packages are reproducible and pass lintian. They install, upgrade and purge on new Debian 12 and 13"
  paths:
    - scripts/{package,release,build.d/release,lab-base}
    - packages/cli/src/render/{risks,examples,group-help}
    - templates/units
    - "{pnpm-lock.yaml,package.json}"
repository:
  needs: [hosts, unpatched]
  minutes: 4
  proves: "A plain Krill publishes in a cluster without a CA. rpki-client follows a hold, a restore and a failover"
  paths:
    - packages/core/src/status/next-steps
    - packages/supervisor/src/{initialise,guard,watch/watch-ca}
    - docs/host-a-customer.md
third-party:
  needs: [hosts, routinator]
  minutes: 3
  proves: "A CA that publishes elsewhere: requests, status, readiness, nothing served"
  paths:
    - packages/core/src/{config/role,status/next-steps,config/services}
    - packages/{supervisor/src/initialise,agent/src/api/health-route}
    - packages/agent/src/api/ready-route
wizard:
  needs: [hosts, optimised, routinator]
  minutes: 3
  proves: The package and the wizard take a fresh server to a running Krill. Ctrl-C leaves nothing. `edit` applies a changed text. `open-cluster-ports`, `--slave=1 init` and `--slave-ips=… init`, typed on a terminal, form a cluster of three, add a server and remove one
  paths:
    - packages/cli/src/{wizard,ask,configuration,commands/edit,commands/init,init/apply-draft,init/init-slave,run/join-secrets}
    - packages/trial/src/refuse-risks
    - scripts/package

# Clusters

any-krill:
  needs: [hosts, unpatched]
  minutes: 14
  proves: "`upgrade` changes to the unpatched Krill and back, and no request fails. Between the two come a failover, a power cut, a revert and a restore. rpki-client keeps its cache"
  paths:
    - packages/storage/src/{brick/synchronous-directories,tasks/krill-writes}
    - packages/core/src/config/krill-capabilities
    - packages/supervisor/src/{reissue,unpatched,krill/krill-capabilities}
    - scripts/images.d/{choose-krill,cargo-tool}
absent:
  needs: [hosts]
  minutes: 15
  proves: GlusterFS's logs rotate under writes. Beside a dead node, self-heal rests, and a client that leaks is replaced without a failed call. The node returns after 150,000 names. `init`, `upgrade` and its rollback work beside an absent node
  paths:
    - packages/storage/src/{tasks/absent-brick,tasks/volume-client,brick/full-heals,brick/heal-backlog,glusterd/heal-sweeps,volume/client-memory}
arbiter:
  needs: [hosts]
  minutes: 6
  proves: Beside an arbiter, the only current data is not shut out, bit rot is found, and backups have content
  paths:
    - packages/{core/src/degraded,health/src/shut-out/decide,health/src/shut-out/thresholds}
    - packages/plan/src/state/layout
    - packages/{backup/src/source/read-krill,storage/src/compare}
bad-servers:
  needs: [hosts]
  minutes: 3
  proves: "Servers that are not ready, are clones or wait for another master are refused, and nothing changes"
  paths:
    - packages/cli/src/{__snapshots__/bad-servers,init}
    - packages/{machine/src/facts,host/src/facts}
    - packages/plan/src/checks/{preflight,check-addresses,check-node,check-membership}
broken-release:
  needs: [hosts, routinator]
  minutes: 17
  proves: "`upgrade` rolls back a release with a broken agent or NGINX by itself, under load. `--full` adds `--rollback` after that"
  paths:
    - packages/{agent/src/tasks/server/release,cli/src/upgrade,plan/src/steps/release,docker/src/load-images,host/src/release}
    - scripts/release
changed-servers:
  needs: [hosts]
  minutes: 11
  proves: "`status` reports a former resolver, a closed firewall, a taken port, autolock and a reset Docker. Damaged images stop `drain`, and are loaded again. `restore` outlasts its terminal, and `logs` a damaged line"
  paths:
    - packages/machine/src/facts/resolvers
    - packages/agent/src/{tasks/server/blocked-clients,tasks/server/images,tasks/server/server-checks,tasks/serving/serving-ports}
    - packages/{core/src/status/server-checks,trial/src/try-image,docker/src/discard-images,docker/src/log-files}
    - packages/cli/src/{hang-up,run/on-interrupt,run/check-failover}
    - packages/host/src/firewall/foreign
paths:
  needs: [hosts]
  minutes: 9
  proves: "Owners and modes are repaired on one brick and on all. `status` names an immutable file, and why the agent does not start. `recover` creates a single server's volume again. The last server can leave"
  paths:
    - packages/{core/src/config/path-table,host/src/facts/inspect-paths,host/src/files/repair-permissions,host/src/system/unit-failure}
    - packages/{agent/src/tasks/server/paths,plan/src/checks/check-volume-records,cli/src/commands/status}
clients:
  needs: [hosts, routinator]
  minutes: 8
  proves: "Clients notice nothing of several nodes, a load balancer, or parts that are replaced or down"
  paths:
    - packages/krillsync/src/{barrier,update}
    - packages/agent/src/reconcile/{decide/next-serving,reload-nginx,serving-files}
    - packages/{core/src/services/serving-,docker/src/named-containers}
    - "{templates/nginx.conf,docker/rsyncd,docs/service-address.md}"
    - packages/{plan/src/plans/plan-serving,plan/src/steps/serving,krillsync/src/main}
debian13:
  needs: [hosts, routinator]
  minutes: 5
  proves: A cluster of Debian 13 hosts. Every validator over both transports, a reboot and a power cut
  paths:
    - packages/storage/src/{pool,volume/volume-mount}
    - packages/docker/src/engine
    - "{templates/units,scripts/release,scripts/lab-base}"
debian-testing:
  needs: [hosts, routinator]
  minutes: 14
  proves: Three nodes behind NAT, with ufw, Rust coreutils, Docker 28, containerd's image store and GlusterFS 11.2. Their own rpki-client validates. A split-brain, a failover, a power cut, and a restore
  paths:
    - packages/{audit/src/validate/rpki-client,storage/src/pool,storage/src/brick,host/src/firewall,docker}
    - scripts/{lab-base,release}
degraded:
  needs: [hosts]
  minutes: 8
  proves: The healthy nodes shut out a starved node, and keep out a stalled one whose agent has died. `drain`, `undrain` and a replacement work meanwhile
  paths:
    - packages/health/src/shut-out
    - packages/core/src/{degraded,events/automatic-actions}
    - packages/plan/src/drain/check-drain-safety
drain:
  needs: [hosts, routinator]
  minutes: 5
  proves: The server that runs Krill is drained and rebooted. With `--full`, killed commands run again. No request fails, and no ROA is lost. A reboot without a drain keeps the session
  paths:
    - packages/{health/src/witnesses,supervisor/src/reissue/await-witnesses}
    - packages/plan/src/{drain/observe-drain-safety,drain/check-drain-safety,plans/plan-node,steps/node}
    - packages/{cli/src/commands/drain,health/src/failover/label-keeper}
    - packages/agent/src/{api/ready-route,status/serving-watch}
drill:
  needs: [hosts, routinator]
  minutes: 12
  proves: Three minutes of the drill. Then an agent whose volume hangs, `drain`, and `recover` without two servers. With `--full` also a restore of damaged data
  paths:
    - packages/rrdp/src/objects/der
    - packages/agent/src/{cluster,reconcile,open-agent,run-agent,tasks/watch-volume,wiring,tasks/agent,api/all-routes,tasks/open-tasks,tasks/start-tasks,tasks/all-subjects,tasks/state,tasks/task-ports,tasks/krill/docker,tasks/swarm/swarm-state}
    - packages/health/src/{failover,heartbeats,lag,membership,peer-table,pulse,shut-out,watch-peers}
    - packages/storage/src/{brick,compare,routes,glusterd/storage-tls,jobs,reverts,tasks,volume}
    - packages/{core/src/config/policy,host/src/files/confined-files,supervisor,krill-locks,tasks}
    - "{docker/krill,scripts/lab.d/power}"
    - packages/cli/src/commands/compare-copies
    - packages/{core/src/degraded,health/src/shut-out/decide,health/src/shut-out/thresholds,host/src/firewall/shut-out-rules}
floods:
  needs: [hosts]
  minutes: 5
  proves: Strangers' uploads through all nodes stop neither Krill, NGINX nor other publishers. One largest message passes each node
  paths:
    - templates/nginx.conf
    - packages/core/src/services/request-limits
freshness:
  needs: [hosts]
  minutes: 10
  proves: A node without the volume follows its peers, across a new session, a power cut and a hold. It returns to the volume, and no serial goes back
  paths:
    - packages/krillsync/src/{source,checks/hold,daemon/watch,daemon/health}
    - packages/agent/src/reconcile/{decide/follow-peers,decide/next-serving,observe-node,observe-lag,read-volume-records}
    - "{packages/core/src/services/serving-,templates/nginx.conf}"
hold:
  needs: [hosts, routinator]
  minutes: 11
  proves: An update that removes a whole CA is held on all nodes, also on an emptied, a replaced and a new one, and accepted. A FORT that keeps running gets it. A new origin AS and a transfer need no `accept`. `roas apply` removes many ROAs
  paths:
    - packages/audit/src/{here,jobs,hold/review-hold,run-audit,tasks/audit,tasks/hold}
    - packages/cli/src/{commands/accept,commands/audit,roas/apply-plan}
    - packages/roas/src/{execute-plan,node-target}
    - packages/{core/src/status/held-,krillsync/src/checks,rrdp/src/changes}
    - packages/{krillsync/src/source/hold-peers,plan/src/plans/plan-serving}
ipv6:
  needs: [hosts, routinator]
  minutes: 3
  proves: A cluster of hosts with no IPv4 address but loopback's. Every validator over both transports on each host. Only nodes may mount the volume
  paths:
    - packages/host/src/{files/host-names,firewall,network/network}
    - packages/{health/src/heartbeats,cli/src/open-cluster-ports,core/src/base/ip,peers/src/cluster-port,storage/src/glusterd/glusterd-options}
    - packages/health/src/shut-out
killed-init:
  needs: [hosts, routinator]
  minutes: 7
  proves: "A first `init` that is killed converges to the same state when it runs again. No process, log or answer has a secret"
  paths:
    - packages/cli/src/{commands/init,init,run}
    - packages/core/src/base/until
    - packages/plan/src/{execute,observe,drain/observe,plans/plan-init,plans/plan-krill,plans/plan-cluster,plans/plan-pool,plans/plan-storage}
    - packages/machine/src/{machine,command-adapters}
    - packages/plan/src/{steps/cluster,steps/join,observe/enrolment-facts,steps/krill,observe/read-volume-contents,steps/prepare-volume,steps/volume}
    - packages/supervisor/src/{guard,initialise}
monitoring:
  needs: [hosts, routinator]
  minutes: 6
  proves: A real Prometheus finds the nodes. Persistent faults raise their alerts. Those that the cluster repairs raise no critical one. Every panel of the dashboard has data. `--full` has the alerts' real waits, more faults, and a quiet hour
  paths:
    - packages/{core/src/faults/fault-codes,host/src/files/metrics-text,krillsync/src/daemon}
    - packages/{agent/src/api/metrics,agent/src/status,health/src/step-aside}
    - packages/core/src/{status/cluster-faults,faults/fold-faults}
    - docs/monitoring/{alerts.yml,dashboard.json}
nodes:
  needs: [hosts, routinator]
  minutes: 6
  proves: Two servers join three, and serve. One is removed with consent only. Its brick moves, its backups go, and Krill does not restart
  paths:
    - packages/plan/src/{observe/observe,drain/observe,observe/peer-facts,observe/read-volume-contents}
    - packages/plan/src/{plans/plan-members,state/observed,plans/plan-leaving,plans/plan-pool,plans/plan-storage,checks/check-removal,plans/bricks,state/layout,steps/join,observe/enrolment-facts,steps/leave}
    - packages/agent/src/reconcile/decide/next-membership
    - packages/{health/src/membership,storage/src/keys/take-over-keys,backup/src/removal,plan/src/steps/remove-key-copies,plan/src/steps/send-enrolment}
own-settings:
  needs: [hosts, optimised, routinator, pebble]
  minutes: 12
  proves: Wrong settings and lines are refused, or rolled back. Named users and OpenID Connect in Chromium, SoftHSM and tinyproxy work as the manual says. Users and SoftHSM also work after a failover; with `--full`, all four
  paths:
    - packages/audit/src/{follow,tasks/self-probe}
    - packages/{supervisor/src/krill/krill-configuration,krill-data/src/krill-secrets}
    - packages/trial
    - packages/core/src/config/{parse/krill-,risks/krill-}
    - packages/plan/src/{plans/plan-custom-settings,steps/custom-settings}
    - packages/core/src/{services/krill,config/krill-settings,services/proxy,config/nginx-directives}
    - docs/{configuration,logins,hsm,krill-settings}.md
    - "{templates/nginx.conf,docker/krill}"
public-certificate:
  needs: [hosts, routinator, pebble]
  minutes: 5
  proves: A cluster switches to ACME certificates and back, and no request fails. The node that renews loses its power, and another one renews
  paths:
    - packages/cli/src/{commands/renew,init/public-certificate}
    - packages/tls
    - packages/{cli/src/commands/certs,core/src/records/acme-state}
    - templates/nginx.conf
recipes:
  needs: [hosts, optimised, routinator]
  minutes: 10
  proves: The manual's playbooks form, grow and reboot a cluster, open ufw, and replace servers, but none unasked. Each validator gets its other URIs. The pages about a customer's CA, a key rollover and ASPA run as written
  paths:
    - packages/{core/src/config/repository-uris,cli/src/krillc}
    - docs/{ansible,host-a-customer,tasks-in-krill}.md
recover:
  needs: [hosts, routinator]
  minutes: 13
  proves: Two of four servers are lost for good, and the quorum with them. The others continue with every ROA, and clients notice nothing. The lost ones boot again and stop serving. New ones are added. With `--full`, a killed `recover` runs again
  paths:
    - packages/{cli/src/recover,cli/src/commands/recover,plan/src/scopes/plan-recovery}
    - packages/agent/src/reconcile/decide/next-membership
    - packages/health/src/membership
swarm-revert:
  needs: [hosts]
  minutes: 8
  proves: Two managers lose entries of Raft that the third has committed. That one is reported and rejoins, and Krill still fails over. If another manager is lost first, `recover` helps
  paths:
    - packages/agent/src/tasks/{swarm/swarm-replication,swarm/may-leave-swarm}
    - packages/{docker/src/swarm-replication,plan/src/scopes/plan-recovery,core/src/events/automatic-actions}
admission:
  needs: [hosts]
  minutes: 8
  proves: No change fails beside a stranger at a dead node's address, and `init` removes such a node. The node returns with a dead agent. A barred brick and a replaced disk are not used, also after reboots, until `init` fills a new one. A reverted brick heals
  paths:
    - packages/storage/src/{admission,reverts,glusterd/read-pool-peers,brick/generation,tasks/storage}
    - packages/host/src/firewall/storage-rules
survivors:
  needs: [hosts, routinator]
  minutes: 10
  proves: One node stays dead. A survivor that was behind, or has lost a mkdir, an unlink, a rename and a write, is repaired, and Krill publishes again. The node returns, and an orphaned directory does not keep its heal open. Bricks that blame each other wait for the operator, whose choice bars the absent one
  paths:
    - packages/storage/src/{survivors,tasks/survivors,brick/brick-tree,brick/change-marks,brick/rewrite,brick/name-kinds,routes/survivor-routes}
    - packages/cli/src/commands/continue-from-brick
survivors-arbiter:
  needs: [hosts, routinator]
  minutes: 8
  proves: The same repairs and return, if a brick with data and the arbiter survive
  paths:
    - packages/storage/src/survivors
survivors-five:
  needs: [hosts, routinator]
  minutes: 10
  proves: The same, if four of five bricks survive
  paths:
    - packages/storage/src/survivors
histories:
  needs: [hosts, routinator]
  minutes: 14
  proves: Five histories of the model of bricks have the same marks, files and repairs on real hosts. Among them are a lost key and stale marks
  paths:
    - packages/storage/src/{survivors,brick/repair-record}
keys:
  needs: [hosts, routinator]
  minutes: 14
  proves: Beside an arbiter, damaged and lost keys come back from the key stores, and Krill signs again. Without any copy, `status`, `audit` and `backup` name the key, and the runbook takes it from a backup
  paths:
    - packages/storage/src/{keys,tasks/keys,routes/key-routes,brick/check-content,compare/choose-repairs}
    - packages/{krill-data/src/keys,krill-data/src/start/merge-signers,restore/src/complete-keys,core/src/status/krill-key}
    - docs/runbooks/key-lost.md
replace:
  needs: [hosts, routinator]
  minutes: 9
  proves: After a restore, new servers replace dead ones, with the same address and with another. Hard links heal. `init` runs on different managers, and is killed. The others answer all requests, and no ROA is lost
  paths:
    - packages/{agent/src/cluster/swarm-rejoin,machine/src/enrolment}
    - packages/plan/src/steps/seed-brick
    - packages/storage/src/{brick,restore,seed,tasks/seed,tasks/healing,tasks/poll-storage,tasks/prepare-storage,tasks/storage}
    - packages/{cli/src/run,core/src/config/policy,peers/src/agents-client}
    - packages/plan/src/{state/replaced-servers,plans/plan-members,state/observed,plans/plan-leaving,plans/plan-pool,plans/plan-storage,plans/bricks,state/layout,steps/volume}
restore:
  needs: [hosts, routinator]
  minutes: 12
  proves: "A backup is restored on three servers while Krill publishes: no request fails, and validators follow in their next run. A `backup` or `restore` that is killed runs again"
  paths:
    - packages/backup/src/{archive/archive-file,back-up,source}
    - packages/storage/src/restore
    - packages/cli/src/commands/restore
    - packages/{restore,cli/src/restore,cli/src/wizard/read-origin,krill-data/src/restore}
    - packages/plan/src/{scopes/plan-restore,steps/data}
scale:
  needs: [hosts, optimised, routinator]
  minutes: 5
  proves: "1,870 objects under constant changes stay within the manual's disk limits; with `--full`, 10,000"
  paths:
    - packages/{core/src/config/limits,logs,supervisor/src/krill/krill-configuration,e2e/src/scale,testkit/src/quick-keys}
    - packages/krillsync/src/{tree,update}
    - packages/cli/src/{commands/logs,report}
security:
  needs: [hosts, routinator]
  minutes: 5
  proves: The claims of security, on four hosts, and the page about a theft as written
  paths:
    - packages/cli/src/{commands/replace-keys,open-cluster-ports}
    - packages/storage/src/{glusterd/glusterfs-tls-files,glusterd/storage-tls}
    - packages/{machine/src/enrolment,core/src/status/enrolment,host/src/firewall,peers}
    - packages/agent/src/api/{admit-known,agent-routes,all-routes,listen,serve}
    - packages/plan/src/{scopes/plan-new-keys,plans/plan-storage-tls,checks/check-storage-tls,steps/storage-tls}
    - packages/core/src/{status/storage-trust,config/policy}
    - docs/after-a-theft.md
    - packages/agent/src/tasks/{server/firewall,server/closed-ports,krill/krill-port}
    - packages/health/src/check-peers
sequence:
  needs: [hosts, routinator]
  minutes: 17
  proves: "A cluster grows from one node to four, and shrinks again. Every validator works after each step"
  paths:
    - packages/plan/src/{plans/plan-members,state/observed,plans/plan-leaving,plans/plan-pool,plans/plan-storage,plans/plan-fast-heal,state/layout,steps/leave}
    - packages/{cli/src/leave,health/src/membership}
    - packages/cli/src/commands/leave
service-address:
  needs: [hosts, pebble]
  minutes: 15
  proves: The manual's anycast and floating addresses follow the ready servers through faults, a drain and an upgrade
  paths:
    - "{docs/service-address.md,templates/service-address}"
    - packages/host/src/network/service-addresses
    - packages/agent/src/api/ready-route
step-aside:
  needs: [hosts, routinator]
  minutes: 9
  proves: A node with a frozen disk answers while it is current. One that stays behind or hangs refuses clients, and each validator takes the next address. The rule expires
  paths:
    - packages/{health/src/step-aside,agent/src/status/watch-freshness}
    - packages/host/src/firewall/step-aside-rules
    - docker/base/relay-logs
to-debian13:
  needs: [hosts, routinator]
  minutes: 7
  proves: The servers of a cluster are upgraded from Debian 12 to 13, one by one. The others answer all requests, and no ROA is lost
  paths:
    - packages/storage/src/{pool,tasks/glusterd}
    - packages/agent/src/tasks/server/accounts
    - scripts/{lab-base,lab.d/base}
upgrade:
  needs: [hosts, routinator]
  releases: ["9f153c8f"]
  minutes: 14
  proves: A cluster of the last release with the oldest defaults is upgraded by `upgrade FILE`, gets today's defaults and TLS, is rolled back, and is upgraded by hand. No request fails, no ROA is lost, the session stays, and a user stays logged in
  paths:
    - packages/rrdp/src/objects/der
    - packages/machine/src/{store,krill/supervisor-reports}
    - packages/host/src/{local-store,release,served-files}
    - packages/{cli/src/upgrade,docker/src/load-images,peers,supervisor/src/records}
    - packages/core/src/{records,status/cluster-record,base/record-schema,status/agent-answers,config/changed-defaults,config/paths,config/schema.ts,status/node-status}
    - packages/plan/src/{scopes/plan-release,scopes/plan-defaults,steps/release}
    - "{scripts/release,scripts/earlier-release,scripts/images.d/pins,templates/units,docker}"
    - packages/health/src/{heartbeats,shut-out/health-frames}
upgrade-cleartext:
  needs: [hosts]
  releases: ["9f153c8f"]
  minutes: 4
  proves: A server of the previous release whose remote has an empty password is upgraded and rolled back. The remote gets no backup until it has a password
  paths:
    - packages/backup/src/{retention/cleartext-remote,tasks/check-encryption}
    - "{scripts/release,packages/cli/src/upgrade}"
upgrade-command:
  needs: [hosts, routinator]
  minutes: 5
  proves: "`krillmanager upgrade` is killed under load, and runs again. No request fails, and no ROA is lost"
  paths:
    - packages/plan/src/{observe/observe,drain/observe,observe/peer-facts,observe/read-volume-contents,scopes/plan-release,steps/release}
    - packages/{docker/src/load-images,host/src/release}
    - packages/cli/src/{upgrade,commands/upgrade}
upgrade-repository:
  needs: [hosts, unpatched]
  releases: ["9f153c8f"]
  minutes: 8
  proves: A repository without a CA is upgraded while publishers write, and restored. The wizard migrates a plain one. No object is lost
  paths:
    - packages/cli/src/{upgrade,restore,wizard/read-origin}
    - packages/supervisor/src/{guard,trial/dry-run-krill}
    - docker/krill
writers:
  needs: [hosts, unpatched]
  minutes: 9
  proves: A plain Krill, as child and publisher, has no failed exchange during `restart`, `drain`, `init` and `upgrade`
  paths:
    - templates/nginx.conf
    - packages/supervisor/src/krill/end-krill
    - packages/{health/src/failover/krill-calls,host/src/network/krill-sockets}

# With a kernel and a clock of their own

vm:
  needs: [hosts, vm, optimised]
  minutes: 52
  proves: The package on a Debian 12 with its own kernel and AppArmor, under QEMU. It forms a cluster of one, holds slow downloads under cgroup v2, reboots, and loses its power. The lab's commands work there with one host. Its clock runs at a quarter of real time, so it proves nothing about deadlines
  paths:
    - "{scripts/vm,scripts/lab.d,scripts/package.d/krillmanager,templates/units,packages/core/src/services/container-spec,packages/core/src/base/canonical-json}"
vm-clock:
  needs: [hosts, vm, optimised, routinator]
  minutes: 53
  proves: Krill, its supervisor and krillsync in that VM, without Docker and GlusterFS. Its clock is 2 hours and 100 days ahead, until systemd-timesyncd corrects it. rpki-client and Routinator follow with their caches
  paths:
    - packages/{supervisor/src/reissue/clock,host/src/system/clock,agent/src/tasks/server/clock,e2e/src/vm}
    - scripts/vm
