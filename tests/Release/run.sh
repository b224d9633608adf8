#!/usr/bin/env bash
# Runs the last release's tests of the public API and of the command against today's build. test.sh builds that first.
# Usage: run.sh [-program NAME] [OPTION-OF-XUNIT...]
#
# To run a part, add "-program Cli", then -class or -method, to "./test.sh --long Release". The tests are built once,
# into artifacts/releases. One is left out if it uses an internal type itself, or is marked Long or Alone. A missing
# public member is an error, and so is a changed internal that a test's helpers need.
set -euo pipefail
cd "$(dirname "$0")/../.."

archive=$(tests/Release/build.sh)
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
tar -xf "$archive" -C "$tree"
tests/Release/bin/Release/net11.0/Release "$tree" "$@"
