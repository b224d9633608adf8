#!/usr/bin/env bash
# Runs the full tier of Core and Paxtor on the .NET 11 runtime, then the actor tests compiled for runtime async.
# test.sh builds the two programs first. Usage: run.sh [OPTION-OF-XUNIT...]
set -euo pipefail
cd "$(dirname "$0")/../.."

version=11.0.0
platform=linux-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
runtime=microsoft.netcore.app.runtime.$platform/$version
compiler=microsoft.net.compilers.toolset/5.12.0
packages=$(tests/fetch.sh nuget "$runtime" $compiler)

# These need a call cycle to fail before its timeout. That takes task continuations, which runtime async does not have.
early=(
    -class- '*.Chains.CycleTests'
    -method- '*.CallToOneself_Fails_AndTheProcessGoesOn'
    -method- '*.ACycle_IsFoundThroughFilters_ThatCallOnTheNamesOfTheirNode'
    -method- '*.AFilterThatDoesNotAwaitTheMethod_StillKeepsOtherCallsOut'
    -method- '*.ACallBackThatOutlivesItsChain_StillKeepsOtherCallsOut'
    -method- '*.AReadOnlyCall_BlocksNoOther_ButKeepsItsActorFromEnding'
)

# Runtime async resumes from a task with RunContinuationsAsynchronously by way of the thread pool, even if it has a
# synchronization context. These await such a task in the simulator, which allows no other thread.
simulated=(
    -method- '*.ActorWithWork_StaysActive_UntilItsTimeoutAfterThat'
    -method- '*.CallThatTakesLongerThanAConnectionMayBeIdle_IsAnswered'
    -method- '*.Costs_With150Clients_AreWithinTheFixedBounds'
    -method- '*.ProcessWithATie_Moves_AndARunningHandlerReplies'
    -method- '*.ProcessWithATieToItsNode_OrWithWork_Stays'
    -method- '*.TimeOutOfACall_CountsOnce_WhenTheProcessEndsMeanwhile'
)

# An installation with no other runtime, which the programs that tests start inherit.
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
mkdir -p "$root"/{host/fxr,shared/Microsoft.NETCore.App}/$version
cp "$packages/$runtime/runtimes/$platform"/{native,lib/*}/* "$root/shared/Microsoft.NETCore.App/$version"
mv "$root/shared/Microsoft.NETCore.App/$version/libhostfxr.so" "$root/host/fxr/$version"

dotnet build tests/Default/Paxtor -c Release -v q -nologo -clp:NoSummary --no-restore --no-dependencies \
    --disable-build-servers -p:CustomAfterDirectoryBuildProps="$PWD/tests/Net11/RuntimeAsync.props" \
    -p:Net11Compiler="$packages/$compiler"

code=0
# run PROGRAM OPTION...
run() {
    echo "$1"
    DOTNET_ROOT=$root DOTNET_ROLL_FORWARD=Major PAXTOR_LONG='' "tests/Default/$1" -noColor \
        -trait- Run=Alone -trait- Run=Long "${@:2}" | tee "$root/log" || code=1
    grep -aqF "bit .NET $version)" "$root/log" || { echo "$1 did not run on .NET $version."; code=1; }
    grep -aoE 'Total: [0-9]+(, Errors: .*|$)' "$root/log" >>"$root/totals" || code=1
}
run Core/bin/Release/net10.0/Paxtor.Core.Tests "$@"
run Paxtor/bin/Release/net10.0/Paxtor.Tests "$@"
run Paxtor/bin/RuntimeAsync/Release/net10.0/Paxtor.Tests "${early[@]}" "${simulated[@]}" "$@" \
    -namespace 'Paxtor.Tests.Processes*' -namespace 'Paxtor.Tests.Names*' -namespace 'Paxtor.Tests.State*'
awk -F '[:,]' '{ for (i = 2; i <= 10; i += 2) n[i] += $i }
    END { printf "Total: %d, Errors: %d, Failed: %d, Skipped: %d, Not Run: %d\n", n[2], n[4], n[6], n[8], n[10] }' \
    "$root/totals"
exit $code
