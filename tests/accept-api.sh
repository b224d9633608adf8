#!/usr/bin/env bash
# Adds the new public types and members of each C# library to its PublicAPI.Unshipped.txt, as the compiler reports them
# (RS0016). It removes no line, and fails if a listed member no longer exists (RS0017). Review the difference.
set -euo pipefail
cd "$(dirname "$0")/.."
log=$(mktemp)
trap 'rm -f "$log"' EXIT
# A build that is up to date repeats no warnings.
touch src/*/PublicAPI.Unshipped.txt
dotnet build Packages.slnf -c Release -v q -nologo -clp:NoSummary \
    -p:PaxtorStrict=true -p:TreatWarningsAsErrors=false >"$log" ||
    { grep error "$log"; exit 1; }
sed -nE "s|.*warning RS0016: Symbol '(.*)' is not part of the declared public API .*\[(.*)/[^/]*\]$|\2\t\1|p" "$log" |
    LC_ALL=C sort -u | while IFS=$'\t' read -r project line; do echo "$line" >>"$project/PublicAPI.Unshipped.txt"; done
git --no-pager diff --stat -- 'src/*/PublicAPI.Unshipped.txt'
if grep 'warning RS0017' "$log" | sort -u; then
    echo "Restore each of these that is in PublicAPI.Shipped.txt. Delete the others from PublicAPI.Unshipped.txt."
    touch src/*/PublicAPI.Unshipped.txt
    exit 1
fi
