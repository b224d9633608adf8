- name: Start
  expanded: true
  items:
    - name: Overview
      href: ../index.md
    - name: Tutorial
      href: start/tutorial.md
    - name: Concepts and packages
      href: start/concepts.md
    - name: Local development
      href: start/local-development.md
    - name: Choose background work
      href: start/background-work.md
    - name: From Hangfire or Quartz
      href: start/hangfire.md
    - name: From Orleans
      href: start/orleans-hangfire.md
    - name: From DistributedLock
      href: start/distributedlock.md
    - name: From Erlang and Elixir
      href: start/erlang-elixir.md
- name: Several instances
  items:
    - name: Run several instances
      href: guides/several-instances.md
    - name: Database migrations
      href: guides/migrations.md
    - name: Cache invalidation
      href: guides/caches.md
    - name: SignalR backplane
      href: guides/signalr.md
    - name: SignalR failures
      href: guides/signalr-failures.md
- name: Locks and leaders
  items:
    - name: Distributed locks
      href: guides/locks.md
    - name: Lock modes and deadlocks
      href: guides/lock-modes.md
    - name: Fencing tokens
      href: guides/fences.md
    - name: Fence EF Core saves
      href: guides/fences-ef-core.md
    - name: Fence HTTP requests and files
      href: guides/fences-http-files.md
    - name: Leader election
      href: guides/leader-election.md
    - name: Scheduled jobs
      href: guides/scheduled-jobs.md
- name: Job queues
  items:
    - name: Job queues
      href: guides/queues.md
    - name: Delays, order and duplicates
      href: guides/queue-enqueue.md
    - name: Recurring jobs
      href: guides/queue-schedules.md
    - name: Tenants and job filters
      href: guides/queue-filters.md
    - name: Retry later or never
      href: guides/queue-retries.md
    - name: Queue workers
      href: guides/queue-workers.md
    - name: Queue recipes
      href: guides/queue-recipes.md
    - name: Deploy changes to jobs
      href: guides/queue-deployments.md
    - name: Operate queues
      href: guides/queue-operations.md
    - name: Control queues in code
      href: guides/queue-control.md
    - name: Queues in the dashboard
      href: guides/queue-dashboard.md
    - name: EF Core outbox
      href: guides/outbox.md
    - name: An outbox for each tenant
      href: guides/outbox-tenants.md
- name: Actors
  items:
    - name: Actors
      href: guides/actors.md
    - name: Streams and one-way messages
      href: guides/actor-messages.md
    - name: Activation and timers
      href: guides/actor-lifecycle.md
    - name: Placement and failover
      href: guides/actor-placement.md
    - name: Timeouts and reentrancy
      href: guides/calls.md
    - name: Call filters
      href: guides/call-filters.md
    - name: Durable state
      href: guides/state.md
    - name: Reminders
      href: guides/reminders.md
    - name: State migration
      href: guides/state-migration.md
    - name: Erase personal data
      href: guides/state-erasure.md
    - name: Topics
      href: guides/topics.md
    - name: Serialization
      href: guides/serialization.md
    - name: Closed hierarchies and unions
      href: guides/serialization-cases.md
    - name: Links, monitors and supervisors
      href: guides/supervision.md
- name: Worker pool
  items:
    - name: Worker pool
      href: guides/pool.md
    - name: Write pool jobs
      href: guides/pool-jobs.md
    - name: Arguments and results
      href: guides/pool-values.md
    - name: What a job sees
      href: guides/pool-process.md
    - name: Pool failures and retries
      href: guides/pool-failures.md
    - name: Attach application nodes
      href: guides/pool-attach.md
    - name: Pools over ssh
      href: guides/pool-networks.md
    - name: Shell commands in parallel
      href: guides/pool-shell.md
- name: Hosting
  items:
    - name: Shutdown and health checks
      href: guides/hosting.md
    - name: What Paxtor does to your process
      href: guides/hosting-process.md
    - name: Several applications
      href: guides/several-applications.md
    - name: Several clusters
      href: guides/several-clusters.md
    - name: Web instances, workers and tools
      href: guides/roles.md
    - name: Startup classes and other containers
      href: guides/startup-class.md
    - name: F#
      href: guides/fsharp.md
    - name: Actors in F#
      href: guides/fsharp-actors.md
- name: Testing
  items:
    - name: Test clusters
      href: guides/testing.md
    - name: Test actors
      href: guides/testing-actors.md
    - name: Test queued jobs
      href: guides/queue-testing.md
    - name: Deterministic simulation
      href: guides/testing-simulation.md
- name: Deploy
  items:
    - name: Choose an engine and a deployment
      href: deploy/deployment.md
    - name: PostgreSQL
      href: deploy/postgresql.md
    - name: PostgreSQL failover and backups
      href: deploy/postgresql-operations.md
    - name: Set up a cluster
      href: deploy/cluster.md
    - name: Change the voters
      href: deploy/voters.md
    - name: Back up and restore
      href: deploy/backup.md
    - name: Kubernetes and Helm
      href: deploy/kubernetes.md
    - name: Operate on Kubernetes
      href: deploy/kubernetes-operations.md
    - name: etcd
      href: deploy/etcd.md
    - name: Switch engines
      href: deploy/switch-engines.md
    - name: Security
      href: deploy/security.md
    - name: Certificates
      href: deploy/certificates.md
    - name: Threat model
      href: deploy/threat-model.md
    - name: Monitoring
      href: deploy/monitoring.md
    - name: Dashboard
      href: deploy/dashboard.md
- name: Reference
  items:
    - name: Runbook
      href: runbook.md
    - name: Settings
      href: reference/settings.md
    - name: Limits
      href: reference/limits.md
    - name: Commands
      href: reference/commands.md
    - name: Exceptions
      href: reference/exceptions.md
    - name: Analyzers
      href: processes-analyzers.md
    - name: Metrics
      href: reference/metrics.md
    - name: Guarantees
      href: reference/guarantees.md
    - name: Benchmarks
      href: reference/benchmarks.md
    - name: Upgrading
      href: reference/upgrading.md
    - name: Changelog
      href: ../CHANGELOG.md
- name: Internals
  items:
    - name: Architecture
      href: internals/architecture.md
    - name: Stored formats
      href: internals/formats.md
    - name: Contributing
      href: ../CONTRIBUTING.md
    - name: Security policy
      href: ../SECURITY.md
