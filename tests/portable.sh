#!/usr/bin/env bash
# Builds and runs the tests of portable.txt, and the demo. They need only the .NET SDK, on Linux, macOS, or Windows
# with Git Bash. The last line is "N projects passed, N failed".
#
# Unlike test.sh, this must work with the bash 3.2 of macOS, and without GNU tools.
set -uo pipefail
cd "$(dirname "$0")" || exit 1
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

passed=0
failed=0
folders=$(awk '/^[^#]/ && !seen[$1]++ { print $1 }' portable.txt)
for folder in $folders; do
    classes=$(awk -v folder="$folder" '$1 == folder { $1 = ""; print }' portable.txt)
    # One at a time, since each certificate with a key is a file on Windows, and a keychain on macOS.
    options=(-noColor -noLogo -parallelMode none -trait- Run=Long)
    for class in $classes; do options+=(-class "*.$class"); done
    echo "== $folder"
    if dotnet build "Default/$folder" -c Release -v q -p:RestoreLockedMode=true &&
        dotnet "Default/$folder"/bin/Release/net11.0/*.Tests.dll "${options[@]}" </dev/null; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
    fi
done
echo "== demo"
# It also succeeds if it has skipped the pool.
if demo=$(dotnet run --project ../src/Paxtor.Cli -c Release -p:RestoreLockedMode=true -- demo </dev/null) &&
    [[ $demo == *"the total is exact"* ]]; then
    passed=$((passed + 1))
else
    failed=$((failed + 1))
fi
echo "$demo"
echo "$passed projects passed, $failed failed"
[ "$passed" -gt 0 ] && [ "$failed" -eq 0 ]
