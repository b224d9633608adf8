#!/usr/bin/env bash
# Writes the fixtures of a release, with the code of that release, into Fixtures/COMMIT. Needs Debian's PostgreSQL and
# etcd, and the ports 34400 to 34499 of 127.0.0.1. PAXTOR_OLD_BUILD may name a folder of tests/build-release.sh.
#
#   tests/Default/Guards/Formats/write-fixtures.sh COMMIT
#
# tests/record-release.sh runs this, and then adds each records.txt.
set -euo pipefail
cd "$(dirname "$0")"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

release=${1:?Name the commit of the release, as in tests/releases.txt.}
if [ -e "Fixtures/$release" ]; then
    echo "Fixtures/$release exists. What a release has written never changes." >&2
    exit 1
fi
built=${PAXTOR_OLD_BUILD:-$(../../../build-release.sh "$release")}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/fixtures"

dotnet build ../../../Workers/FixtureWriter -c Release -v q -clp:NoSummary \
    --artifacts-path "$work/build" -o "$work/writer" \
    -p:ReleaseBuild="$built" -p:NuGetLockFilePath="$work/packages.lock.json" -p:NuGetAudit=false

# shellcheck disable=SC2016 # The inner shell expands these.
pg_virtualenv -t bash -ec '
    "$2/writer/FixtureWriter" "$1/Paxtor.Cli" "$2" "$2/fixtures"
    pg_dump --column-inserts --no-owner --no-privileges --exclude-schema=paxtor >"$2/dump.sql"
    pg_dump --rows-per-insert=1000 --no-owner --no-privileges --schema=paxtor >"$2/store.sql"' - "$built" "$work"
# Only tables, rows and sequences: the rest of a dump depends on the version of PostgreSQL.
grep -vE '^(--|SET |SELECT pg_catalog.set_config|\\|$)' "$work/dump.sql" >"$work/fixtures/voters-1/postgresql.sql"
# The routines stay byte for byte, since their lines are indented. They come before the tables that they use.
{
    echo 'SET check_function_bodies = false;'
    grep -vE '^(--|SET |SELECT |\\)' "$work/store.sql" | cat -s
} >"$work/fixtures/postgresql/store.sql"

chmod -R a+r "$work/fixtures"
mv "$work/fixtures" "Fixtures/$release"
echo "Wrote Fixtures/$release."
