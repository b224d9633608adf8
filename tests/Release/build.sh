#!/usr/bin/env bash
# Builds the test programs of the last release against that release, and prints the path of an archive of its tree.
# The archive is kept in artifacts/releases, so each release is built once.
set -euo pipefail
cd "$(dirname "$0")/../.."

release=$(awk '!/^#/ && NF { last = $1 } END { print last }' tests/releases.txt)
if ! commit=$(git rev-parse --verify --quiet "$release^{commit}"); then
    echo "The release $release is not in this clone. Fetch the whole history: git fetch --unshallow --tags" >&2
    exit 1
fi
# The other programs test internals, or need a browser, the compiler or Aspire.
folders=(tests/Default/{Cli,Engines,FSharp,Integrations,Paxtor,Pool,Simulator})

archive=$PWD/artifacts/releases/$commit-net11-tests-$(cksum <<<"${folders[*]}" | cut -d ' ' -f 1).tar
if [ ! -f "$archive" ]; then
    mkdir -p artifacts/releases
    sources=$(mktemp -d)
    trap 'rm -rf "$sources" "$archive.$$"' EXIT
    git archive "$commit" | tar -x -C "$sources"
    cd "$sources"
    rm global.json
    list=$(for folder in "${folders[@]}"; do printf '"%s",' "$folder"/*.Tests.?sproj; done)
    echo "{ \"solution\": { \"path\": \"Paxtor.slnx\", \"projects\": [ ${list%,} ] } }" >release.slnf
    # tests/build-release.sh explains the options, and why global.json goes.
    dotnet build release.slnf -c Release -v q -nologo -clp:NoSummary --disable-build-servers \
        -p:RunAnalyzers=false -p:NuGetAudit=false -p:TreatWarningsAsErrors=false -p:RollForward=LatestMajor >&2
    tar -cf "$archive.$$" --exclude=obj --exclude='./src/*/bin' .
    mv "$archive.$$" "$archive"
fi
echo "$archive"
