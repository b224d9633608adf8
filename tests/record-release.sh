#!/usr/bin/env bash
# Records HEAD as a release that later commits must stay compatible with. release.sh commits the changes.
# Usage: record-release.sh X.Y.Z
set -euo pipefail
cd "$(dirname "$0")/.."
[[ $# -eq 1 && $1 =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]] || { echo "Usage: $0 X.Y.Z" >&2; exit 64; }
version=$1
commit=$(git rev-parse --short=8 HEAD)

grep -qE "^## ${version//./\\.}( |$)" CHANGELOG.md || sed -i "s/^## Unreleased.*/&\n\n## $version/" CHANGELOG.md

# Shallow clones lack the tag, and must still sort above the release.
planned=$(sed -nE 's/.*<NextRelease>(.*)<.*/\1/p' src/Version.targets)
next=$(printf '%s\n' "$planned" "${version%.*}.$((${version##*.} + 1))" | sort -V | tail -n 1)
sed -i "s/<NextRelease>[^<]*/<NextRelease>$next/" src/Version.targets

tests/Default/Guards/Formats/write-fixtures.sh "$commit"
echo "$commit # $version" >>tests/releases.txt
# The first run writes each missing records.txt, and fails for that reason.
./test.sh Guards -class '*.RecordTests' >/dev/null || true
./test.sh Formats --full
