#!/usr/bin/env bash
# Runs the last release's tests of the public API and of the command against today's build. test.sh builds that first.
# Usage: run.sh [-program NAME] [OPTION-OF-XUNIT...]
set -euo pipefail
cd "$(dirname "$0")/../.."

archive=$(tests/Release/build.sh)
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
tar -xf "$archive" -C "$tree"
# A sample's settings, which the build copies here. Commands that are tested without settings would find them.
rm -f "$tree"/tests/Paxtor.Cli/bin/Release/*/appsettings.json
tests/Release/bin/Release/net10.0/Release "$tree" "$@"
