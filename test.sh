#!/usr/bin/env bash
# Builds, then runs tests, several programs at a time. On Debian, it first installs what the chosen tests need.
# Needs Linux and bash 5.1; elsewhere, run "dotnet test". The last line is "N passed, N failed, N skipped".
#
#   ./test.sh                              the default tier; needs PostgreSQL and etcd
#   ./test.sh --full                       also more faults, browser, ssh, shells, packing, samples, analyzers and lint
#   ./test.sh --long                       also deliberate bugs, Kubernetes, platforms, other servers, upgrades, seeds
#   ./test.sh --long RuntimeAsync          only the actor tests, compiled for runtime async
#   ./test.sh --rest                       only what --full adds to the default tier
#   ./test.sh Pool Raft                    programs of tests/Default and tests/Full, or folders in them
#   ./test.sh Quorum -class '*LeaseTests'  some tests, of any tier: what follows the names goes to the test program
#
# CONTRIBUTING.md explains the tiers, and tests/simulator.md the variables that make random runs longer.
set -u

# stop LINE...: ends a run that cannot begin to test.
stop() {
    printf '%s\n' "$@" "0 passed, 1 failed, 0 skipped"
    exit 1
}

# Any sh must be able to run the script up to the end of these checks, also the bash 3.2 of macOS.
[ "$(uname -s)" = Linux ] || stop "./test.sh needs Linux, and this is $(uname -s)." \
    "Run 'dotnet test', which skips the tests that need Linux, or run ./test.sh in WSL or a Linux container."
case ${BASH_VERSION:-none} in
    none | [1-4].* | 5.0.*)
        stop "./test.sh needs bash 5.1 or later, and this shell is ${BASH_VERSION:+bash }${BASH_VERSION:-not bash}." \
            "Run it with such a bash, or run 'dotnet test', which needs only the .NET SDK."
        ;;
esac

set -o pipefail
cd "$(dirname "$0")" || exit 1
# The compilers and tests are too short for profile-guided code, and threads that spin take the processor from others.
export DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
# Development changes a node's defaults, so each test chooses its environment itself.
unset DOTNET_ENVIRONMENT ASPNETCORE_ENVIRONMENT

tier=default
wanted=()
options=()
for argument in "$@"; do
    case $argument in
        --full | --long | --rest) tier=${argument#--} ;;
        --quick) tier=default ;;
        -h | --help) sed -n '2,/^set /s/^# \?//p' "${0##*/}"; exit ;;
        --*) echo "Unknown option '$argument'. Choose --full or --long, or see ./test.sh --help."; exit 64 ;;
        -*) options+=("$argument") ;;
        *) if [ ${#options[@]} -eq 0 ]; then wanted+=("$argument"); else options+=("$argument"); fi ;;
    esac
done
[ "$tier" = default ] || export PAXTOR_FULL=1 PaxtorStrict=${PaxtorStrict:-true}
[ "$tier" != long ] || export PAXTOR_LONG=1
by_name=
[[ ! " ${options[*]} " =~ \ -(class|method|namespace|trait|filter)\  ]] || by_name=yes

# The programs, in the order of the budget. Bugs, Format, Lint and RuntimeAsync are scripts, and have no project.
names=()
declare -A project=([Bugs]='' [Format]='' [Lint]='' [RuntimeAsync]='') budget=()
while read -r name default rest; do
    [[ $name == [A-Z]* ]] || continue
    [[ $name != RuntimeAsync || $tier == long || ${#wanted[@]} -gt 0 ]] || continue
    names+=("$name")
    case $tier in
        default) budget[$name]=$default ;;
        rest) budget[$name]=$rest ;;
        full) budget[$name]=$((default + rest)) ;;
    esac
done <tests/budget.txt
for file in tests/{Default,Full}/*/*.Tests.?sproj; do
    name=$(basename "${file%/*}")
    project[$name]=$file
    [[ " ${names[*]} " == *" $name "* ]] || stop "Add a line for $name to tests/budget.txt."
done

# has NAME TRAIT: whether the program has tests with that value of the trait "Run".
has() { [ -n "${project[$1]}" ] && grep -rqF --include='*.[cf]s' "\"Run\", \"$2\"" "${project[$1]%/*}"; }

# A name is a program, or else a folder up to three levels deep in programs, which stands for the namespaces of its files.
declare -A whole=() namespaces=()
for word in "${wanted[@]}"; do
    word=${word#[Pp]axtor.} found=
    for name in "${names[@]}"; do [ "${name,,}" != "${word,,}" ] || whole[$name]=yes found=yes; done
    [ -z "$found" ] || continue
    for folder in tests/{Default,Full}/*/{,[A-Z]*/,[A-Z]*/[A-Z]*/}[A-Z]*/; do
        [[ ${folder,,} == */"${word,,}"/ && $folder != */bin/* && $folder != */obj/* ]] || continue
        name=$(cut -d / -f 3 <<<"$folder") found=yes
        namespaces[$name]+=$(grep -rhoE --include='*.cs' '^namespace [^; ]+' "$folder" | sort -u | sed 's/^/ -/')
    done
    [ -n "$found" ] || { echo "There are no tests named '$word'. Choose a folder in, or one of: ${names[*]}"; exit 64; }
done
chosen=()
for name in "${names[@]}"; do
    if [ ${#wanted[@]} -gt 0 ]; then
        [ -n "${whole[$name]:-}${namespaces[$name]:-}" ] || continue
    elif [ "$tier" = default ]; then
        [[ ${project[$name]} == tests/Default/* ]] || continue
    fi
    chosen+=("$name")
done

command -v dotnet >/dev/null 2>&1 || stop "The .NET SDK 11 is needed: https://dotnet.microsoft.com/download"
# Debian's own Node.js is too old, so it is not among the packages below.
if [[ " ${chosen[*]} " =~ \ (Applications|Lint)\  || "$tier ${chosen[*]} " == long*" Tooling "* ]]; then
    node=$(node --version 2>/dev/null | grep -oE '^v[0-9]+') || node=v0
    [ "${node#v}" -ge 26 ] || stop "These tests need Node.js 26 or later: https://nodejs.org/en/download"
fi

# missing: the packages that the chosen tests need and this machine lacks.
missing() {
    local name from needs need program
    while read -r name from needs; do
        [[ " ${chosen[*]} " == *" $name "* ]] || continue
        [ "$from" != long ] || [ "$tier" = long ] || continue
        [ "$from" != full ] || [ "$tier" != default ] || [[ ${project[$name]} != tests/Default/* ]] || continue
        for need in $needs; do
            for program in $(tr '|' ' ' <<<"${need%:*}"); do
                # Debian keeps PostgreSQL's programs outside of the PATH, and sshd outside of that of most users.
                PATH=$PATH:/usr/sbin command -v "$program" >/dev/null && continue 2
                compgen -G "/usr/lib/postgresql/*/bin/$program" >/dev/null && continue 2
            done
            echo "${need#*:}"
        done
    done <tests/packages.txt | sort -u
}
mapfile -t packages < <(missing)
if [ ${#packages[@]} -gt 0 ]; then
    if command -v apt-get >/dev/null; then
        echo "Installing ${packages[*]}"
        # Without a terminal, nobody could answer sudo's question for a password.
        if [ "$(id -u)" -eq 0 ]; then as_root=(); elif [ -t 0 ]; then as_root=(sudo); else as_root=(sudo -n); fi
        "${as_root[@]}" tests/install.sh "${packages[@]}"
        mapfile -t packages < <(missing)
        remedy="Run this, then ./test.sh again: sudo $(printf %q "$PWD/tests/install.sh") ${packages[*]}"
    else
        remedy="These are Debian's names. Install them with this system's package manager, then run ./test.sh again."
    fi
    [ ${#packages[@]} -eq 0 ] || stop "The tests need ${packages[*]}." "$remedy"
fi

work=$(mktemp -d)
# With this, a missing program fails a test (tests/Kit/Installed.cs). The folders of tests carry it in their names
# (tests/Kit/TempFolder.cs): in memory, they must not outlast the run.
export PAXTOR_TEST_RUN=$$
# Builds take twice as long without the compiler server. Where the environment turns it off, it ends with this script.
keep_server=${UseSharedCompilation:-true}
export UseSharedCompilation=true
trap 'kill $(jobs -p) 2>/dev/null; wait; rm -rf "$work" {/dev/shm,"${TMPDIR:-/tmp}"}/paxtor-test-$$-*
    [ "${keep_server,,}" = true ] || dotnet build-server shutdown --vbcscompiler >/dev/null' EXIT

# build: the chosen projects and what they need, or the whole solution.
build() {
    local solution=Paxtor.slnx files built=("${chosen[@]}")
    [[ " ${chosen[*]} " != *" RuntimeAsync "* ]] || built+=(Paxtor)
    if [ ${#chosen[@]} -lt ${#names[@]} ]; then
        files=$(for name in "${built[@]}"; do [ -z "${project[$name]}" ] || echo "\"${project[$name]}\""; done)
        [ -n "$files" ] || return 0
        files=$(sort -u <<<"$files")
        solution=$work/chosen.slnf
        echo "{ \"solution\": { \"path\": \"$PWD/Paxtor.slnx\", \"projects\": [ ${files//$'\n'/,} ] } }" >"$solution"
    fi
    echo "Building ${chosen[*]}"
    # src/CompilerStart.targets explains these.
    DOTNET_TC_CallCountingDelayMs=0 DOTNET_TC_CallCountThreshold=1000 \
        dotnet build "$solution" -c Release -v q -nologo -clp:NoSummary -p:RestoreLockedMode=true
}

# format: whether all C# is formatted.
format() {
    dotnet tool restore >/dev/null && nice -n 5 dotnet csharpier check . && echo "Total: 1, Errors: 0, Failed: 0" &&
        return
    echo "Not all files are formatted. Run: dotnet csharpier format ."
    echo "Total: 1, Errors: 0, Failed: 1"
    return 1
}

# timed FILE COMMAND...: runs the command, and writes the processor time of it and its children to the file.
timed() {
    # In a process group of its own, so that an interrupted run also ends the servers of its tests, even paused ones.
    trap 'kill -TERM -- -$! 2>/dev/null; kill -CONT -- -$! 2>/dev/null; wait; exit 143' INT TERM HUP
    set -m
    "${@:2}" </dev/null &
    set +m
    wait $!
    local code=$?
    times >"$1"
    return $code
}

declare -A running=() began=()
# start NAME [alone]: starts the program's tests of this tier: those that can run beside others, or those that cannot.
start() {
    local name=$1 title="$*" file=${project[$1]} command filters=()
    [ -n "${whole[$name]:-}" ] || read -rd '' -a filters <<<"${namespaces[$name]:-}"
    if [ -z "$by_name" ]; then
        [ "$tier" = long ] || filters+=(-trait- Run=Long)
        if [ $# -gt 1 ]; then
            filters+=(-trait Run=Alone -parallelMode none)
        else
            filters+=(-trait- Run=Alone)
            case $tier:$file in
                default:tests/Default/*) filters+=(-trait- Run=Full) ;;
                rest:tests/Default/*) filters+=(-trait Run=Full -trait Run=Sampled) ;;
            esac
        fi
    fi
    [ -z "${PAXTOR_RESULTS:-}" ] || filters+=(-result-xml "$PAXTOR_RESULTS/${title// /-}-$tier.xml")
    case $name in
        # The first wait for other processes much of the time. More tests of the second would only stall the others.
        Cli | Engines) filters+=(-maxThreads 6) ;;
        Simulator | Tooling) filters+=(-maxThreads "$(nproc)") ;;
    esac
    case $name in
        Bugs) command=(tests/mutants/run.sh); [ "$tier" = long ] || command+=(--apply-only) ;;
        Lint) command=(tests/lint/run.sh) ;;
        Format) command=(format) ;;
        RuntimeAsync) command=(tests/RuntimeAsync/run.sh "${options[@]}") ;;
        *)
            file=${file%/*}/bin/Release/net11.0/$(basename "${file%.*}")
            command=("$file" -noColor -noLogo -diagnostics -longRunning 150 "${filters[@]}" "${options[@]}")
            [ -z "${PAXTOR_TEST_LIMIT:-}" ] || command=(timeout -v -k 10 "$PAXTOR_TEST_LIMIT" "${command[@]}")
            ;;
    esac
    case $name in
        # Many processes that live for seconds. Optimizing their code again and again costs up to a third of it all.
        Cli | Guards) command=(env DOTNET_TC_CallCounting=0 "${command[@]}") ;;
        # These only compute, and give way to tests with real deadlines. At 19 they would starve beside other work.
        Bugs | Simulator | Lint) command=(nice -n 5 "${command[@]}") ;;&
        # .NET optimizes no hot loop while new methods keep being called, as they are until the last test.
        Bugs | Core | Paxtor | Simulator)
            command=(env DOTNET_TC_CallCountingDelayMs=0 DOTNET_gcConcurrent=0 "${command[@]}")
            ;;
    esac
    timed "$work/$title.times" "${command[@]}" >"$work/$title" 2>&1 &
    running[$!]=$title began[$title]=$SECONDS
}

passed=0 failed=0 skipped=0 processor=0
# finish: waits until one of them has ended, and says how.
finish() {
    local id code title log line good bad skips used limit against=
    wait -n -p id "${!running[@]}"
    code=$? title=${running[$id]} log=$work/${running[$id]}
    unset "running[$id]"
    # With the diagnostics that name a test that hangs, xUnit also prints the output of those that pass.
    awk '!/^      / { passed = /\[PASS\]$/ } !passed' "$log" >"$log.short" && mv "$log.short" "$log"
    line=$(grep -aE 'Total: ([0-9]+, Errors: [0-9]+, Failed: [0-9]+|0$)' "$log" | tail -n 1)
    count() { if [[ $line =~ $1:\ ([0-9]+) ]]; then echo "${BASH_REMATCH[1]}"; else echo 0; fi; }
    skips=$(count Skipped)
    bad=$(($(count Failed) + $(count Errors)))
    good=$(($(count Total) - $(count Failed) - skips - $(count 'Not Run')))
    [ -n "$line" ] || { echo "$title ended with code $code and no summary"; bad=1; }
    # May be empty: a selection, the rest of a program of the default tier, and lone tests that are all long.
    if [ "$(count Total)" -eq 0 ] && [ -z "${wanted[*]}$by_name" ] && [ "$bad" -eq 0 ]; then
        [[ $tier:${project[$title]:-} == rest:tests/Default/* || ($tier != long && $title == *' alone') ]] ||
            { echo "$title ran no test"; bad=1; }
    fi
    [ "$code" -eq 0 ] || [ "$bad" -ne 0 ] || bad=1
    if [ "$bad" -ne 0 ]; then cat "$log"; else sed -nE '/\[SKIP\]$/{N;p}; s/^ *((sim|figure):[^;]*).*/\1/p' "$log"; fi
    used=$(awk -F '[ms ]+' 'NR == 2 { printf "%d", ($1 + $3) * 60 + $2 + $4 + 0.5 }' "$log.times")
    limit=${budget[$title]:-0}
    if [ "$limit" -gt 0 ] && [ -z "$by_name" ]; then
        against=" of $limit"
        [ "${used:-0}" -le "$limit" ] || against+=$'\n'"warning: $title is over its budget in tests/budget.txt"
    fi
    printf '%-18s %5d passed %3d failed %3d skipped %4d s, processor %4d s%s\n' \
        "$title" "$good" "$bad" "$skips" $((SECONDS - began[$title])) "${used:-0}" "$against"
    passed=$((passed + good)) failed=$((failed + bad)) skipped=$((skipped + skips)) processor=$((processor + used))
}

build || stop "The build failed."
echo "built in $SECONDS s"
SECONDS=0
# Tests that build Paxtor do so as a user would.
unset PaxtorStrict
# One more than there are processors, since some of them only wait.
for name in "${chosen[@]}"; do
    [ ${#running[@]} -le "$(nproc)" ] || finish
    start "$name"
done
while [ ${#running[@]} -gt 0 ]; do finish; done
for name in "${chosen[@]}"; do
    if [ "$tier" != default ] && [ -z "$by_name" ] && has "$name" Alone; then
        start "$name" alone
        finish
    fi
done
echo "tested in $SECONDS s, processor $processor s"
[ $((passed + failed + skipped)) -gt 0 ] || stop "No test of this tier matches: $*"
echo "$passed passed, $failed failed, $skipped skipped"
[ "$failed" -eq 0 ]
