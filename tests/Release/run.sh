#!/usr/bin/env bash
# Runs the last release's tests of the public API and of the command against today's build. test.sh builds that first.
# Usage: run.sh [-program NAME] [OPTION-OF-XUNIT...]
set -euo pipefail
cd "$(dirname "$0")/../.."

archive=$(tests/Release/build.sh)
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
tar -xf "$archive" -C "$tree"
tests/Release/bin/Release/net10.0/Release "$tree" "$@"
