#!/usr/bin/env bash
# Builds the programs and libraries of a release from git, and prints the folder that has them. The folder is kept in
# artifacts/releases, so each release is built once.
#
#   tests/build-release.sh [COMMIT]    default: the last one in tests/releases.txt
set -euo pipefail
cd "$(dirname "$0")/.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

release=${1:-$(awk '!/^#/ && NF { last = $1 } END { print last }' tests/releases.txt)}
if ! commit=$(git rev-parse --verify --quiet "$release^{commit}"); then
    echo "The release $release is not in this clone. Fetch the whole history: git fetch --unshallow --tags" >&2
    exit 1
fi

built=$PWD/artifacts/releases/$commit
if [ ! -d "$built" ]; then
    mkdir -p artifacts/releases
    # The sources stay outside of this tree, whose checks would otherwise read them.
    sources=$(mktemp -d)
    draft=$(mktemp -d "$built.XXXXXX")
    trap 'rm -rf "$sources" "$draft"' EXIT
    git archive "$commit" | tar -x -C "$sources"
    # A release may ask for an older SDK. Today's builds it for its own framework, and RollForward runs it on today's.
    rm -f "$sources/global.json"

    projects=()
    for folder in src/Paxtor.{Generators,EntityFrameworkCore} tests/Workers/TestWorker src/Paxtor.Cli; do
        projects+=("$folder/${folder##*/}.csproj")
    done
    list=$(printf '"%s",' "${projects[@]}")
    echo "{ \"solution\": { \"path\": \"Paxtor.slnx\", \"projects\": [ ${list%,} ] } }" >"$sources/release.slnf"
    # Without the audit: a vulnerability that is found later must not fail the build of a release. Without build
    # servers: they would keep the output of this script open.
    dotnet build "$sources/release.slnf" -c Release -v q -clp:NoSummary --disable-build-servers \
        -p:RunAnalyzers=false -p:NuGetAudit=false -p:TreatWarningsAsErrors=false -p:RollForward=LatestMajor >&2
    for project in "${projects[@]}"; do cp -R "$sources/${project%/*}"/bin/Release/*/. "$draft"; done
    # Another run may have been faster.
    mv -T "$draft" "$built" || [ -d "$built" ]
fi
echo "$built"
