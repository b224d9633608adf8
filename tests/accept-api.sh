#!/usr/bin/env bash
# Updates the PublicAPI.Unshipped.txt of each C# library from the compiler's reports: adds the public types and members
# that are new (RS0016), and removes those that no longer exist (RS0017). Review the difference.
set -euo pipefail
cd "$(dirname "$0")/.."
export LC_ALL=C
log=$(mktemp)
trap 'rm -f "$log"' EXIT
# A build that is up to date repeats no warnings.
touch src/*/PublicAPI.Unshipped.txt
dotnet build Packages.slnf -c Release -v q -nologo -clp:NoSummary \
    -p:PaxtorStrict=true -p:TreatWarningsAsErrors=false >"$log" ||
    { grep error "$log"; exit 1; }

# reported RULE FOLDER: the symbols that the rule reports for the project in that folder.
reported() { sed -nE "s|.*warning $1: Symbol '(.*)' is (not )?part of the declared .*/$2/[^/]*\]$|\1|p" "$log"; }

for list in src/*/PublicAPI.Unshipped.txt; do
    lines=$(sort -u "$list" <(reported RS0016 "${list%/*}") | grep -vxFf <(reported RS0017 "${list%/*}"))
    echo "$lines" >"$list"
done
git --no-pager diff --stat -- 'src/*/PublicAPI.Unshipped.txt'
