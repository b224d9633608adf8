#!/usr/bin/env bash
# Runs the actor tests, compiled for runtime async. test.sh builds the libraries first.
# Usage: run.sh [OPTION-OF-XUNIT...]
set -euo pipefail
cd "$(dirname "$0")/../.."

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

dotnet build tests/Default/Paxtor -c Release -v q -nologo -clp:NoSummary --no-restore --no-dependencies \
    --disable-build-servers -p:CustomAfterDirectoryBuildProps="$PWD/tests/RuntimeAsync/RuntimeAsync.props"

PAXTOR_LONG='' tests/Default/Paxtor/bin/RuntimeAsync/Release/net11.0/Paxtor.Tests -noColor \
    -trait- Run=Alone -trait- Run=Long "${early[@]}" "${simulated[@]}" "$@" \
    -namespace 'Paxtor.Tests.Processes*' -namespace 'Paxtor.Tests.Names*' -namespace 'Paxtor.Tests.State*'
