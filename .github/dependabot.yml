version: 2
updates:
  # Dependabot can miss the lock files of projects that get a package through a project reference. If its pull request
  # fails with NU1004, run "dotnet restore --force-evaluate" on its branch, and commit the lock files.
  - package-ecosystem: nuget
    directory: /
    schedule:
      interval: monthly
    groups:
      nuget:
        patterns: ["*"]
    # The oldest supported versions: see Directory.Packages.props. An advisory for one fails the nightly build.
    ignore:
      - dependency-name: Aspire.Hosting
      - dependency-name: Cronos
      - dependency-name: DistributedLock.Core
      - dependency-name: FSharp.Core
      - dependency-name: Microsoft.CodeAnalysis.Analyzers
      - dependency-name: Microsoft.CodeAnalysis.CSharp
      - dependency-name: Microsoft.CodeAnalysis.CSharp.Workspaces
      - dependency-name: Microsoft.EntityFrameworkCore.Relational
      - dependency-name: Microsoft.Extensions.Caching.Memory
      - dependency-name: Microsoft.Extensions.Configuration.Binder
      - dependency-name: Microsoft.Extensions.DependencyInjection
      - dependency-name: Microsoft.Extensions.Diagnostics.HealthChecks
      # These have both an oldest and a current version. Raise the current one by hand.
      - dependency-name: Npgsql
      - dependency-name: Npgsql.EntityFrameworkCore.PostgreSQL
      # These follow the target framework.
      - dependency-name: Microsoft.AspNetCore.*
        update-types: ["version-update:semver-major"]
      - dependency-name: Microsoft.EntityFrameworkCore.*
        update-types: ["version-update:semver-major"]
      - dependency-name: Microsoft.Extensions.*
        update-types: ["version-update:semver-major"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]

  - package-ecosystem: docker
    directory: /
    schedule:
      interval: monthly
    ignore:
      # These follow the target framework.
      - dependency-name: dotnet/*
        update-types: ["version-update:semver-major"]

  - package-ecosystem: npm
    directory: /tests/lint
    schedule:
      interval: monthly
    groups:
      lint:
        patterns: ["*"]
