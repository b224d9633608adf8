#!/usr/bin/env bash
# Freezes what programs and scripts may build on, for a release: moves the lines of each PublicAPI.Unshipped.txt to
# PublicAPI.Shipped.txt and those of added.txt to released.txt, and writes the record that ReleasedApiTests holds later
# commits against. It refuses an API that breaks an earlier release.
set -euo pipefail
cd "$(dirname "$0")/.."
export LC_ALL=C
project=tests/Default/Guards
output=$project/bin/Release/net11.0
dotnet build $project -c Release -v q -nologo -clp:NoSummary
$output/Paxtor.Guards.Tests -noColor -noLogo -class '*.ReleasedApiTests'
for unshipped in src/*/PublicAPI.Unshipped.txt; do
    grep -qv '^#' "$unshipped" || continue
    shipped=${unshipped/Unshipped/Shipped}
    lines=$(cat "$shipped" "$unshipped" | tr -d '\r' | sort -u)
    echo "$lines" >"$shipped"
    echo '#nullable enable' >"$unshipped"
done
surface=tests/Default/Guards/Surface
sort -u -o $surface/released.txt $surface/released.txt $surface/added.txt
: >$surface/added.txt
sha256sum src/*/PublicAPI.Shipped.txt $surface/released.txt >$project/Api/Released/shipped.sha256
cp $output/api.txt $project/Api/Released/api.txt
