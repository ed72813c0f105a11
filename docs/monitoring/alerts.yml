# Rules for Prometheus: what relying parties notice, or soon will. See docs/monitoring.md.
groups:
  - name: krillmanager
    rules:
      # What relying parties get.
      - alert: KrillManagerContentEnds
        # The limit follows timing_publish_hours_before_next. Releases before 1.1.0 may not give it.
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
          summary: "Relying parties lose all that {{ $labels.instance }} serves in {{ humanizeDuration $value }}"
          todo: 'See "krillmanager status" why nothing new is published. Start Krill, accept the update that is held, or ask the publishers that "krillmanager publishers" lists.'
          manual: "docs/troubleshooting.md#all-manifests-of-a-node-have-expired"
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
          summary: "Relying parties get a CA whose content expires in {{ humanizeDuration $value }}{{ with $labels.publisher }}: {{ . }}{{ end }}"
          todo: '"krillmanager publishers" names it. Ask its operator, or see "krillc issues" for a CA of this Krill.'
          manual: "docs/troubleshooting.md#a-ca-does-not-reach-its-parent-or-repository"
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
          todo: 'See "krillmanager publishers", and whether Krill can be reached from outside.'
          manual: "docs/publishers.md#third-parties"
      - alert: KrillManagerRoasInvalid
        # A leftover is critical for its first hour: the parent may have taken the addresses by mistake.
        # The last part is for releases before 1.1.0, which may name no CA.
        expr: >-
          (max by (cluster, ca, reason) (krillmanager_audit_problems)
          unless max by (cluster, ca, reason) (krillmanager_audit_problems)
          <= max by (cluster, ca, reason) (max_over_time(krillmanager_audit_problems{reason=~"leftover|suspended"}[1h] offset 1h)))
          or (max by (cluster) (krillmanager_faults{code=~"roas-invalid|ca-cannot-sign"})
          unless on (cluster) krillmanager_audit_problems)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Relying parties do not get what is configured, or will lose it{{ with $labels.ca }}: CA {{ . }}, {{ $labels.reason }}{{ end }}"
          todo: '"krillmanager audit" names each ROA, and why.'
          manual: "docs/audit.md#roas-are-missing-or-left-over"
      - alert: KrillManagerRoasLeftOver
        expr: max by (cluster, ca, reason) (krillmanager_audit_problems{reason=~"leftover|suspended"})
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "CA {{ $labels.ca }} has configured what it may not publish: {{ $labels.reason }}"
          todo: '"krillmanager audit" names each ROA. Remove it, or get the resources back.'
          manual: "docs/audit.md#roas-are-missing-or-left-over"
      - alert: KrillManagerRoasNotChecked
        # The second metric is for an audit that does not run or finish.
        expr: >-
          time() - max by (cluster) (krillmanager_audit_unchecked_timestamp_seconds or krillmanager_audit_timestamp_seconds)
          > 6 * 3600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Some ROAs have not been validated for {{ humanizeDuration $value }}"
          todo: '"krillmanager audit" says why. Mostly a firewall blocks outgoing rsync.'
          manual: "docs/audit.md#not-checked"
      - alert: KrillManagerNotReady
        expr: krillmanager_ready == 0 and krillmanager_stopped == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Relying parties get nothing valid from {{ $labels.instance }}"
          todo: 'See "krillmanager status" for the reason. Balancers use the other nodes.'
          manual: "docs/reference.md#what-the-agent-answers"
      - alert: KrillManagerRequestsFail
        expr: >
          sum by (cluster, instance) (rate(krillmanager_requests_total{file=~"notification|snapshot|delta",status=~"5.."}[10m]))
          / sum by (cluster, instance) (rate(krillmanager_requests_total{file=~"notification|snapshot|delta"}[10m])) > 0.05
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ humanizePercentage $value }} of the requests to {{ $labels.instance }} fail"
          todo: 'See "krillmanager logs nginx" for the reason.'
          manual: "docs/logs.md#logs"
      - alert: KrillManagerRsyncdFull
        expr: krillmanager_rsync_connections > 0.9 * krillmanager_rsync_connections_limit
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "rsyncd on {{ $labels.instance }} has {{ $value }} connections and soon refuses clients"
          todo: 'See "krillmanager logs rsyncd" for the clients, or raise rsync.maxConnections.'
          manual: "docs/configuration.md#configuration"
      - alert: KrillManagerProbeFails
        expr: krillmanager_probe_ok == 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "From outside, the addresses of {{ $labels.uri }} do not give relying parties the same"
          todo: 'Run "krillmanager probe" with this URI where the probe runs. It names the address and the fault.'
          manual: "docs/operations.md#look-from-outside"
      - alert: KrillManagerProbeMissing
        expr: time() - krillmanager_probe_run_timestamp_seconds > 1800
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The probe of {{ $labels.uri }} ran last {{ humanizeDuration $value }} ago"
          todo: "See the log of cron where the probe runs."
          manual: "docs/operations.md#look-from-outside"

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
          todo: 'Compare "krillmanager status" with Krill. If the removal is right, run "krillmanager accept". If not, correct Krill, or restore the last backup from before.'
          manual: "docs/holds.md#an-update-is-held"
      - alert: KrillManagerNothingNew
        expr: time() - krillmanager_source_seen_timestamp_seconds > 60 and krillmanager_stopped == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has not looked for new content for 5 minutes"
          todo: 'See "krillmanager logs krillsync" and whether the volume answers there.'
          manual: "docs/troubleshooting.md#krillsync-does-not-take-what-krill-writes"
      - alert: KrillManagerNodeBehind
        expr: >
          max by (cluster) (krillmanager_published_timestamp_seconds)
          - on (cluster) group_right () krillmanager_published_timestamp_seconds > 120
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} serves content that is {{ humanizeDuration $value }} older than that of another node"
          todo: 'See "krillmanager logs krillsync". The agent restarts krillsync by itself.'
          manual: "docs/troubleshooting.md#a-node-stays-behind-the-others"
      - alert: KrillManagerKrillAway
        expr: >
          count by (cluster) (krillmanager_stopped == 0)
          unless on (cluster) krillmanager_service_up{service="krill"} == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Krill answers on no node: no ROA can change, and manifests are not renewed"
          todo: '"krillmanager status" says why Krill is not started, and what to do.'
          manual: "docs/troubleshooting.md#when-krill-does-not-start"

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
          todo: "Ask its operator. Relying parties lose its ROAs when its manifest expires."
          manual: "docs/monitoring.md#silent-customers"
      - alert: KrillManagerChildSilent
        # A Krill asks its parent every 24 to 36 hours.
        expr: time() - max by (cluster, ca, child) (krill_ca_child_last_success) > 48 * 3600
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The child {{ $labels.child }} has not reached CA {{ $labels.ca }} for {{ humanizeDuration $value }}"
          todo: 'See "krillc children connections --ca {{ $labels.ca }}", and ask its operator.'
          manual: "docs/monitoring.md#silent-customers"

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
          todo: 'See whether the server is up, and then "journalctl -u krillmanager-agent" there.'
          manual: "docs/troubleshooting.md#a-node-dies"
      - alert: KrillManagerDegraded
        expr: max by (cluster, code) (krillmanager_faults{code=~"disk-stalls|brick-hangs|link-fails"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A disk, a brick or a link is degraded: {{ $labels.code }}"
          todo: '"krillmanager status" names it, and says whether the cluster has shut it out.'
          manual: "docs/troubleshooting.md#a-node-is-degraded"
      - alert: KrillManagerCopyAway
        expr: >-
          (max by (cluster) (krillmanager_volume_copies - krillmanager_volume_copies_online) > 0
          unless on (cluster) krillmanager_drained_away == 1)
          or sum by (cluster) (krillmanager_storage_state{state=~"down|rejected"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} bricks are down. If another one fails, Krill stops"
          todo: 'See the storage in "krillmanager status". "krillmanager init" starts a brick again.'
          manual: "docs/troubleshooting.md#the-process-of-a-copy-ends"
      - alert: KrillManagerCopyIncomplete
        expr: max by (cluster) (krillmanager_volume_heal_pending) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "A brick still lacks {{ $value }} files after an hour"
          todo: 'Take no other server away. See "gluster volume heal krillmanager info".'
          manual: "docs/troubleshooting.md#the-process-of-a-copy-ends"
      - alert: KrillManagerCertificateEnds
        # A short-lived certificate is renewed later. If that fails, the node has a problem.
        expr: >-
          krillmanager_certificate_end_timestamp_seconds - time() < 7 * 86400
          unless (krillmanager_certificate_renewal_timestamp_seconds > time() and krillmanager_problems == 0)
        for: 1h
        labels: { severity: critical }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ humanizeDuration $value }}"
          todo: '"krillmanager certs" says why it was not renewed.'
          manual: "docs/certificates.md#certificates"
      - alert: KrillManagerBackupOld
        expr: >-
          time() - krillmanager_last_backup_timestamp_seconds > 2 * krillmanager_backup_interval_seconds
          or time() - krillmanager_last_copied_backup_timestamp_seconds > 2 * krillmanager_backup_interval_seconds
        for: 2h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no recent backup, or none off site"
          todo: 'Run "krillmanager backup" there, and see what it says.'
          manual: "docs/backup-and-restore.md#backup"
      - alert: KrillManagerDiskFull
        expr: krillmanager_disk_free_bytes / krillmanager_disk_size_bytes < 0.05
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Only {{ humanizePercentage $value }} of the disk of {{ $labels.path }} on {{ $labels.instance }} is free"
          todo: "Free disk space there. At 1 % the volume takes no writes."
          manual: "docs/troubleshooting.md#a-disk-fills-up"
      - alert: KrillManagerServiceNearLimit
        expr: >
          krillmanager_service_memory_bytes / krillmanager_service_memory_limit_bytes > 0.9
          or krillmanager_service_open_files / krillmanager_service_open_files_limit > 0.9
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.service }} on {{ $labels.instance }} uses {{ humanizePercentage $value }} of its memory or its files"
          todo: "Raise its limit (limits.…) before it is killed."
          manual: "docs/configuration.md#configuration"
      - alert: KrillManagerClockWrong
        expr: min by (cluster, node) (abs(krillmanager_clock_ahead_seconds)) > 10
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.node }} differs from the others by {{ humanizeDuration $value }}"
          todo: 'Check its time synchronisation with "timedatectl". At 30 s, Krill does not run there.'
          manual: "docs/troubleshooting.md#a-clock-is-wrong"
      # At both ends of the hour, because one outage may cause a burst.
      - alert: KrillManagerActionRepeats
        expr: >
          increase(krillmanager_actions_total{action!="krill-freeze"}[1h]) > 4.5
          and increase(krillmanager_actions_total[20m]) > 0
          and increase(krillmanager_actions_total[20m] offset 40m) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} keeps repeating the automatic action {{ $labels.action }}"
          todo: '"krillmanager events" shows why. Remove the cause.'
          manual: "docs/events.md#automatic-actions"

      # Whatever has no rule of its own. The codes are no labels: another code would begin the 15 minutes anew.
      - alert: KrillManagerProblem
        expr: krillmanager_problems > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} reports a problem that lasts{{ range printf "krillmanager_faults{instance=%q}" $labels.instance | query | sortByLabel "code" }} [{{ .Labels.code }}]{{ end }}'
          todo: '"krillmanager status" names it, and says what to do.'
          manual: "docs/reference.md#faults"
      - alert: KrillManagerNotMonitored
        expr: absent(up{job="krillmanager"})
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Prometheus finds no node of Krill Manager"
          todo: 'See the page "Service discovery" of Prometheus. Its address has to be in access.monitoring.'
          manual: "docs/monitoring.md#monitoring"
