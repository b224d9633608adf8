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
    ignore:
      # These follow the first SDK of the target framework: see Directory.Packages.props.
      - dependency-name: FSharp.Core
      - dependency-name: Microsoft.CodeAnalysis.Analyzers
      - dependency-name: Microsoft.CodeAnalysis.CSharp
      - dependency-name: Microsoft.CodeAnalysis.CSharp.Workspaces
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
