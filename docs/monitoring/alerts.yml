# Rules for Prometheus: what relying parties notice, or soon will. See docs/alerts.md.
groups:
  - name: krillmanager
    rules:
      # What relying parties get.
      - alert: KrillManagerContentEnds
        # The limit follows timing_publish_hours_before_next. Without that metric, it is 4 hours.
        # Third parties may have short lifetimes. With only them, it waits until none is current, or all has expired.
        expr: >-
          krillmanager_content_end_timestamp_seconds - time()
          < (krillmanager_manifest_warning_seconds or 0 * krillmanager_content_end_timestamp_seconds + 4 * 3600)
          unless on (cluster, instance) (krillmanager_third_party_publishers > 0
          and on (cluster, instance) krillmanager_publishers{state="current"} > 0
          and on (cluster, instance) krillmanager_content_end_timestamp_seconds > time()
          unless on (cluster, instance) krillmanager_own_manifest_expiry_timestamp_seconds)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "All manifests that {{ $labels.instance }} serves expire within {{ humanizeDuration $value }}: relying parties then drop the ROAs"
          todo: 'Run "krillmanager status" to see why nothing new is published. Start Krill, decide on a held update, or contact the publishers that "krillmanager publishers" lists. Runbook: "krillmanager explain ContentEnds".'
          manual: "docs/runbooks/content-expired.md"
      - alert: KrillManagerManifestEnds
        # At most 4 hours, because other publishers have lifetimes of their own.
        expr: >-
          min by (cluster) (
          krillmanager_valid_until_timestamp_seconds - time() < 4 * 3600
          unless krillmanager_valid_until_timestamp_seconds - time() >= krillmanager_manifest_warning_seconds)
          unless on (cluster) krillmanager_third_party_publishers > 0
          or min by (cluster, publisher) (
          krillmanager_own_manifest_expiry_timestamp_seconds - time() < 4 * 3600
          unless krillmanager_own_manifest_expiry_timestamp_seconds - time()
          >= ignoring (publisher) group_left krillmanager_manifest_warning_seconds)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The manifest of a CA expires in {{ humanizeDuration $value }}{{ with $labels.publisher }}: {{ . }}{{ end }}"
          todo: 'Run "krillmanager publishers" to find the CA. If it is in this Krill, run "krillc issues". Otherwise contact its operator. Runbook: "krillmanager explain ManifestEnds".'
          manual: "docs/runbooks/content-expired.md"
      - alert: KrillManagerPublishersExpiring
        # If many stop renewing at once, the cause is probably here.
        expr: >-
          max by (cluster) (krillmanager_publishers{state="expiring"}) >= 3
          > max by (cluster) (krillmanager_publishers{state="current"}) / 10
          and on (cluster) krillmanager_third_party_publishers > 0
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} publishers have not renewed their manifests"
          todo: 'Run "krillmanager publishers", and check that Krill can be reached from outside. Runbook: "krillmanager explain PublishersExpiring".'
          manual: "docs/runbooks/publishers-silent.md"
      - alert: KrillManagerRoasInvalid
        # A leftover is critical for its first hour: the parent may have taken the addresses by mistake.
        # The last part is for a fault that names no CA.
        expr: >-
          (max by (cluster, ca, reason) (krillmanager_audit_problems)
          unless max by (cluster, ca, reason) (krillmanager_audit_problems)
          <= max by (cluster, ca, reason) (max_over_time(krillmanager_audit_problems{reason=~"leftover|suspended"}[1h] offset 1h)))
          or (max by (cluster) (krillmanager_faults{code=~"roas-invalid|ca-cannot-sign"})
          unless on (cluster) krillmanager_audit_problems)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Relying parties do not get the configured ROAs, or will lose them{{ with $labels.ca }}: CA {{ . }}, {{ $labels.reason }}{{ end }}"
          todo: 'Run "krillmanager audit" to see each ROA and the reason. Runbook: "krillmanager explain RoasInvalid".'
          manual: "docs/runbooks/roas-invalid.md"
      - alert: KrillManagerRoasLeftOver
        expr: max by (cluster, ca, reason) (krillmanager_audit_problems{reason=~"leftover|suspended"})
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "CA {{ $labels.ca }} has ROAs that no valid certificate covers: {{ $labels.reason }}"
          todo: 'Run "krillmanager audit" to see each ROA. Remove it, or ask the parent for the resources. Runbook: "krillmanager explain RoasLeftOver".'
          manual: "docs/runbooks/roas-invalid.md"
      - alert: KrillManagerRoasNotChecked
        # The second metric is for an audit that does not run or finish.
        expr: >-
          time() - max by (cluster) (krillmanager_audit_unchecked_timestamp_seconds or krillmanager_audit_timestamp_seconds)
          > 6 * 3600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Some ROAs have not been validated for {{ humanizeDuration $value }}"
          todo: 'Run "krillmanager audit" to see why. Usually a firewall blocks outgoing rsync. Runbook: "krillmanager explain RoasNotChecked".'
          manual: "docs/runbooks/not-checked.md"
      - alert: KrillManagerRoutesInvalid
        expr: max by (cluster) (krillmanager_invalid_routes) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Your ROAs make {{ $value }} routes invalid that have your AS as their origin"
          todo: 'Run "krillmanager status" to see the routes. First check that your routers announce them, because a hijacker can forge the origin. Runbook: "krillmanager explain RoutesInvalid".'
          manual: "docs/runbooks/routes-invalid.md"
      - alert: KrillManagerNotReady
        expr: krillmanager_ready == 0 and krillmanager_stopped == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is not ready to serve relying parties"
          todo: 'Run "krillmanager status" to see why. Load balancers use the other nodes meanwhile. Runbook: "krillmanager explain NotReady".'
          manual: "docs/runbooks/service-fails.md"
      - alert: KrillManagerRequestsFail
        expr: >
          sum by (cluster, instance) (rate(krillmanager_requests_total{file=~"notification|snapshot|delta",status=~"5.."}[10m]))
          / sum by (cluster, instance) (rate(krillmanager_requests_total{file=~"notification|snapshot|delta"}[10m])) > 0.05
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ humanizePercentage $value }} of the RRDP requests to {{ $labels.instance }} fail"
          todo: 'Run "krillmanager logs nginx --since=15min" to see why. After a new RRDP session, the limit of snapshot downloads is the usual cause. Runbook: "krillmanager explain RequestsFail".'
          manual: "docs/runbooks/requests-fail.md"
      - alert: KrillManagerRsyncdFull
        expr: krillmanager_rsync_connections > 0.9 * krillmanager_rsync_connections_limit
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "rsyncd on {{ $labels.instance }} has {{ $value }} connections, and will soon refuse clients"
          todo: 'Run "krillmanager logs rsyncd --since=15min" to see the clients. Check that RRDP works, or raise rsync.maxConnections. Runbook: "krillmanager explain RsyncdFull".'
          manual: "docs/runbooks/requests-fail.md"
      - alert: KrillManagerProbeFails
        expr: krillmanager_probe_ok == 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "From outside, an address of {{ $labels.uri }} fails or serves different content"
          todo: 'Run "krillmanager probe" with this URI on the machine of the probe. It reports the address and the fault. Runbook: "krillmanager explain ProbeFails".'
          manual: "docs/runbooks/probe-fails.md"
      - alert: KrillManagerProbeMissing
        expr: time() - krillmanager_probe_run_timestamp_seconds > 1800
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The probe of {{ $labels.uri }} has not run for {{ humanizeDuration $value }}"
          todo: 'Check the cron job on the machine of the probe. Runbook: "krillmanager explain ProbeMissing".'
          manual: "docs/runbooks/not-checked.md"

      # What is new.
      - alert: KrillManagerUpdateHeld
        # The value is the end of the hold, or 0 if that is not known.
        expr: >-
          min by (cluster) (krillmanager_update_held_end_timestamp_seconds)
          or 0 * (max by (cluster) (krillmanager_update_held) == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Many ROAs would vanish, so publication is held{{ if $value }} until {{ humanizeTimestamp $value }}{{ end }}"
          todo: 'Run "krillmanager accept --dry-run" to see what would vanish. If the removal is right, run "krillmanager accept". If not, correct it in Krill, or restore a backup from before it. Runbook: "krillmanager explain UpdateHeld".'
          manual: "docs/runbooks/update-held.md"
      - alert: KrillManagerNothingNew
        expr: time() - krillmanager_source_seen_timestamp_seconds > 60 and krillmanager_stopped == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has not checked for new content for 5 minutes"
          todo: 'Run "krillmanager status" to see whether that node has the volume, and then "krillmanager logs krillsync --since=1h". Runbook: "krillmanager explain NothingNew".'
          manual: "docs/runbooks/node-behind.md"
      - alert: KrillManagerNodeBehind
        expr: >
          max by (cluster) (krillmanager_published_timestamp_seconds)
          - on (cluster) group_right () krillmanager_published_timestamp_seconds > 120
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} serves content that is {{ humanizeDuration $value }} older than that of another node"
          todo: 'The agent has probably restarted krillsync already. Run "krillmanager logs krillsync --since=1h" to see why the node stays behind. Runbook: "krillmanager explain NodeBehind".'
          manual: "docs/runbooks/node-behind.md"
      - alert: KrillManagerKrillAway
        expr: >
          count by (cluster) (krillmanager_stopped == 0)
          unless on (cluster) krillmanager_service_up{service="krill"} == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Krill is down on all nodes: no ROA can change, and manifests are not renewed"
          todo: 'Run "krillmanager status" to see why Krill does not run. By default, the first manifest can expire 8 hours after Krill stopped. Runbook: "krillmanager explain KrillAway".'
          manual: "docs/runbooks/krill-down.md"

      # Customers, by Krill's own metrics.
      - alert: KrillManagerPublisherSilent
        # Krill's default is a manifest of 24 to 28 hours, renewed 8 hours before it expires. Other CAs
        # renew daily. A trust anchor signs rarely.
        expr: >-
          time() - max by (cluster, publisher) (krill_repo_last_update{publisher!="ta"} and krill_repo_objects > 0)
          > 25 * 3600
          and on (cluster, publisher) (krillmanager_own_manifest_expiry_timestamp_seconds
          or (krill_repo_objects unless on (cluster) krillmanager_third_party_publishers > 0))
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The publisher {{ $labels.publisher }} has published no manifest for {{ humanizeDuration $value }}"
          todo: 'Contact its operator. Relying parties drop its ROAs when its manifest expires. Runbook: "krillmanager explain PublisherSilent".'
          manual: "docs/runbooks/publishers-silent.md"
      - alert: KrillManagerChildSilent
        # A Krill asks its parent every 24 to 36 hours.
        expr: time() - max by (cluster, ca, child) (krill_ca_child_last_success) > 48 * 3600
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The child {{ $labels.child }} has not reached CA {{ $labels.ca }} for {{ humanizeDuration $value }}"
          todo: 'Run "krillc children connections --ca {{ $labels.ca }}", and contact the operator of the child. Runbook: "krillmanager explain ChildSilent".'
          manual: "docs/runbooks/publishers-silent.md"

      # What the next fault would need.
      - alert: KrillManagerNodeDown
        # A drained server may be off. The other nodes know it by the address in "instance".
        expr: >
          label_replace(up{job="krillmanager"} == 0, "node", "$1", "instance", "\\[?(.+?)\\]?:[0-9]+")
          unless on (cluster, node) krillmanager_drained_away == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The agent of {{ $labels.instance }} does not answer"
          todo: 'Check whether the server is up. If it is, run "journalctl -u krillmanager-agent" there. Runbook: "krillmanager explain NodeDown".'
          manual: "docs/runbooks/node-down.md"
      - alert: KrillManagerDegraded
        expr: max by (cluster, code) (krillmanager_faults{code=~"disk-stalls|brick-hangs|link-fails"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A disk, a brick or a link is degraded: {{ $labels.code }}"
          todo: 'Run "krillmanager status" to see which one it is, and whether the cluster has shut it out. Runbook: "krillmanager explain Degraded".'
          manual: "docs/runbooks/node-degraded.md"
      - alert: KrillManagerCopyAway
        expr: >-
          (max by (cluster) (krillmanager_volume_copies - krillmanager_volume_copies_online) > 0
          unless on (cluster) krillmanager_drained_away == 1)
          or sum by (cluster) (krillmanager_storage_state{state=~"down|rejected"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Bricks that are down: {{ $value }}. If another one fails, Krill stops"
          todo: 'Run "krillmanager status" to find the node, and check glusterd and the disk there. Take no other server down. Runbook: "krillmanager explain CopyAway".'
          manual: "docs/runbooks/brick-down.md"
      - alert: KrillManagerCopyIncomplete
        expr: max by (cluster) (krillmanager_volume_heal_pending) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "A brick still lacks {{ $value }} files after an hour"
          todo: 'Take no server down. Run "krillmanager status" to see whether the heal makes progress. Runbook: "krillmanager explain CopyIncomplete".'
          manual: "docs/runbooks/brick-not-healing.md"
      - alert: KrillManagerCertificateEnds
        # A short-lived certificate is renewed later. If that fails, the node has a problem.
        expr: >-
          krillmanager_certificate_end_timestamp_seconds - time() < 7 * 86400
          unless (krillmanager_certificate_renewal_timestamp_seconds > time() and krillmanager_problems == 0)
        for: 1h
        labels: { severity: critical }
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }} expires in {{ humanizeDuration $value }}"
          todo: 'Run "krillmanager status" to see why it was not renewed. Runbook: "krillmanager explain CertificateEnds".'
          manual: "docs/runbooks/certificate.md"
      - alert: KrillManagerBackupOld
        expr: >-
          time() - krillmanager_last_backup_timestamp_seconds > 2 * krillmanager_backup_interval_seconds
          or time() - krillmanager_last_copied_backup_timestamp_seconds > 2 * krillmanager_backup_interval_seconds
        for: 2h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no recent backup, or none off site"
          todo: 'Run "krillmanager backup" on that node to see the error. Runbook: "krillmanager explain BackupOld".'
          manual: "docs/runbooks/backup-fails.md"
      - alert: KrillManagerDiskFull
        expr: krillmanager_disk_free_bytes / krillmanager_disk_size_bytes < 0.05
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Only {{ humanizePercentage $value }} of the disk of {{ $labels.path }} on {{ $labels.instance }} is free"
          todo: 'Free disk space on that node. At 1 %, its brick refuses writes. Runbook: "krillmanager explain DiskFull".'
          manual: "docs/runbooks/disk-full.md"
      - alert: KrillManagerServiceNearLimit
        expr: >
          krillmanager_service_memory_bytes / krillmanager_service_memory_limit_bytes > 0.9
          or krillmanager_service_open_files / krillmanager_service_open_files_limit > 0.9
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.service }} on {{ $labels.instance }} uses {{ humanizePercentage $value }} of its limit of memory or open files"
          todo: 'If it is memory, raise the key in "limits" with "krillmanager edit", before the kernel kills the service. Runbook: "krillmanager explain ServiceNearLimit".'
          manual: "docs/runbooks/near-limit.md"
      - alert: KrillManagerClockWrong
        expr: min by (cluster, node) (abs(krillmanager_clock_ahead_seconds)) > 10
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.node }} differs from the others by {{ humanizeDuration $value }}"
          todo: 'Check the time synchronisation of that node with "timedatectl". From 30 s on, Krill cannot fail over to it. Runbook: "krillmanager explain ClockWrong".'
          manual: "docs/runbooks/clock-wrong.md"
      - alert: KrillManagerImagesOld
        # From the same day on as the note of "status".
        expr: time() - min by (cluster) (krillmanager_images_timestamp_seconds) >= 91 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "NGINX, rsync and OpenSSL lack Debian's security fixes of the last {{ humanizeDuration $value }}"
          todo: 'Upgrade to a newer release, or build one with scripts/refresh. Runbook: "krillmanager explain ImagesOld".'
          manual: "docs/runbooks/images-old.md"
      # At both ends of the hour, because one outage may cause a burst.
      - alert: KrillManagerActionRepeats
        expr: >
          increase(krillmanager_actions_total{action!="krill-freeze"}[1h]) > 4.5
          and increase(krillmanager_actions_total[20m]) > 0
          and increase(krillmanager_actions_total[20m] offset 40m) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} keeps repeating the automatic action {{ $labels.action }}"
          todo: 'Run "krillmanager events" to see the reason for each repetition, and remove that cause. Runbook: "krillmanager explain ActionRepeats".'
          manual: "docs/runbooks/agent-fails.md"

      # Whatever has no rule of its own. The codes are no labels: another code would begin the 15 minutes anew.
      - alert: KrillManagerProblem
        expr: krillmanager_problems > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has had a problem for 15 minutes{{ range printf "krillmanager_faults{instance=%q}" $labels.instance | query | sortByLabel "code" }} [{{ .Labels.code }}]{{ end }}'
          todo: 'Run "krillmanager status" to see the cause, and "krillmanager explain CODE" for its runbook.'
          manual: "docs/runbooks/other.md"
      # One for each code, so that a fault that is known, or silenced, hides no later one.
      - alert: KrillManagerFault
        expr: krillmanager_faults > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has had the fault {{ $labels.code }} for 15 minutes"
          todo: 'Run "krillmanager explain CODE" with that code, and "krillmanager status" to see the cause. Runbook: "krillmanager explain Fault".'
          manual: "docs/runbooks/other.md"
      - alert: KrillManagerNotMonitored
        expr: absent(up{job="krillmanager"})
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Prometheus finds no node of Krill Manager"
          todo: 'Open the page "Service discovery" of Prometheus. The address of Prometheus must be in access.monitoring. Runbook: "krillmanager explain NotMonitored".'
          manual: "docs/runbooks/not-checked.md"
