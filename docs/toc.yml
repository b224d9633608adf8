- name: Start
  expanded: true
  items:
    - name: Overview
      href: ../index.md
    - name: Tutorial
      href: start/tutorial.md
    - name: Concepts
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
- name: Guides
  expanded: true
  items:
    - name: Run several instances
      href: guides/several-instances.md
    - name: SignalR backplane
      href: guides/signalr.md
    - name: Distributed locks
      href: guides/locks.md
    - name: Fencing tokens
      href: guides/fences.md
    - name: Leader election and jobs
      href: guides/leader-election.md
    - name: Job queues
      href: guides/queues.md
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
    - name: Operate job queues
      href: guides/queue-operations.md
    - name: Job queues in the dashboard
      href: guides/queue-dashboard.md
    - name: EF Core outbox
      href: guides/outbox.md
    - name: Actors
      href: guides/actors.md
    - name: Calls and reentrancy
      href: guides/calls.md
    - name: State and reminders
      href: guides/state.md
    - name: Topics
      href: guides/topics.md
    - name: Serialization
      href: guides/serialization.md
    - name: Supervision
      href: guides/supervision.md
    - name: Hosting and shutdown
      href: guides/hosting.md
    - name: Web instances, workers and tools
      href: guides/roles.md
    - name: Startup classes and other containers
      href: guides/startup-class.md
    - name: Testing
      href: guides/testing.md
    - name: F#
      href: guides/fsharp.md
    - name: Worker pool
      href: guides/pool.md
    - name: Pools over ssh
      href: guides/pool-networks.md
    - name: Shell commands
      href: guides/pool-shell.md
- name: Deploy
  expanded: true
  items:
    - name: Choose a deployment
      href: deploy/deployment.md
    - name: PostgreSQL
      href: deploy/postgresql.md
    - name: Cluster and backups
      href: deploy/cluster.md
    - name: Kubernetes
      href: deploy/kubernetes.md
    - name: etcd
      href: deploy/etcd.md
    - name: Switch engines
      href: deploy/switch-engines.md
    - name: Security
      href: deploy/security.md
    - name: Monitoring
      href: deploy/monitoring.md
- name: Reference
  expanded: true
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
  expanded: true
  items:
    - name: Architecture
      href: internals/architecture.md
    - name: Stored formats
      href: internals/formats.md
    - name: Contributing
      href: ../CONTRIBUTING.md
    - name: Security policy
      href: ../SECURITY.md
