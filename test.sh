#!/usr/bin/env bash
# Builds, then runs tests, several programs at a time. Installs what the tests need and this machine lacks.
# The last line is "N passed, N failed".
#
#   ./test.sh                              everything
#   ./test.sh --quick                      the tests that start no other process, with few seeds
#   ./test.sh Raft Quorum                  the tests of these projects
#   ./test.sh Quorum -class '*LeaseTests'  some of them: what follows the names goes to the test program
#
# CONTRIBUTING.md lists the variables that make random runs longer.
set -uo pipefail
cd "$(dirname "$0")" || exit 1
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

# The tests by name: that of their folder, without "Paxtor." before it. Those that take longest start first.
names=(Cli Bugs Repository Testing Paxtor Pool Quorum)
declare -A project=([Bugs]='' [Format]='')
for file in tests/*/*.Tests.*proj; do
    name=$(basename "$(dirname "$file")")
    name=${name#Paxtor.}
    project[$name]=$file
    [[ " ${names[*]} " == *" $name "* ]] || names+=("$name")
done
names+=(Format)

chosen=()
options=()
if [ "${1:-}" = --quick ]; then
    shift
    chosen=(Testing Paxtor Quorum Raft Transport Generators Coordination Foundation Repository Format)
    # Without real nodes, tests of time and memory, and long random runs.
    for part in .Node. .Names. .Hosting. .Diagnostics. .Remoting. Stress RandomRun Conformance Crash Failover Allocation Loss \
        BitRot RecordTree RequestTests EtcdOracle Install Template; do options+=(-class- "*$part*"); done
    export PAXTOR_SIM_SEEDS=${PAXTOR_SIM_SEEDS:-3}
fi
while [ $# -gt 0 ] && [[ $1 != -* ]]; do
    wanted=${1,,}
    for name in "${names[@]}"; do [ "${name,,}" != "${wanted#paxtor.}" ] || break; done
    [ "${name,,}" = "${wanted#paxtor.}" ] || { echo "There are no tests named '$1'. Choose from: ${names[*]}"; exit 64; }
    chosen+=("$name")
    shift
done
[ ${#chosen[@]} -gt 0 ] || chosen=("${names[@]}")
options+=("$@")

# ensure COMMAND PACKAGE: what tests call, and the Debian package that has it.
ensure() {
    compgen -G "/usr/lib/postgresql/*/bin/$1" >/dev/null && return # Debian has it outside of the PATH.
    command -v "$1" >/dev/null 2>&1 || [ -x "/usr/sbin/$1" ] && return
    echo "installing $2, for $1"
    if [ -z "${apt_updated:-}" ]; then apt-get update -qq >/dev/null; apt_updated=1; fi
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq "$2" >/dev/null || echo "could not install $2; tests that need it will fail"
}
command -v dotnet >/dev/null 2>&1 || { echo "The .NET SDK 10 is needed: https://dotnet.microsoft.com/download"; exit 1; }
ensure patch patch
ensure etcd etcd-server
ensure etcdctl etcd-client
ensure postgres postgresql
ensure sshd openssh-server
ensure ssh openssh-client
ensure systemd-analyze systemd
ensure busybox busybox
ensure chromium chromium

work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$work"' EXIT

# build: the chosen projects and what they need, or the whole solution.
build() {
    local solution=Paxtor.slnx files
    if [ ${#chosen[@]} -lt ${#names[@]} ]; then
        files=$(for name in "${chosen[@]}"; do [ -z "${project[$name]}" ] || printf '"%s"\n' "${project[$name]}"; done)
        [ -n "$files" ] || return 0
        solution=$work/chosen.slnf
        echo "{ \"solution\": { \"path\": \"$PWD/Paxtor.slnx\", \"projects\": [ $(paste -sd, <<<"$files") ] } }" >"$solution"
    fi
    dotnet build "$solution" -c Release -v q -nologo -clp:NoSummary -p:RestoreLockedMode=true
}

# format: whether all C# is formatted.
format() {
    dotnet tool restore >/dev/null && dotnet csharpier check . && echo "Total: 1, Errors: 0, Failed: 0" && return
    echo "Not all files are formatted. Run: dotnet csharpier format ."
    echo "Total: 1, Errors: 0, Failed: 1"
    return 1
}

passed=0
failed=0
declare -A running=() began=()
# start NAME: starts the tests of that name.
start() {
    local name=$1 file=${project[$1]} command
    case $name in
        Bugs) command=(tests/mutants/run.sh) ;;
        Format) command=(format) ;;
        *) command=("$(dirname "$file")/bin/Release/net10.0/$(basename "${file%.*}")" -noColor -noLogo ${options[@]+"${options[@]}"}) ;;
    esac
    # These start hundreds of processes that live for seconds. Optimizing their code again and again costs a third of it all.
    if [ "$name" = Cli ]; then command=(env DOTNET_TieredPGO=0 DOTNET_TC_CallCounting=0 "${command[@]}"); fi
    "${command[@]}" >"$work/$name" 2>&1 &
    running[$!]=$name began[$name]=$SECONDS
}
# finish: waits until one of them has ended, and says how.
finish() {
    local id code name log line good bad
    wait -n -p id "${!running[@]}"
    code=$? name=${running[$id]} log=$work/${running[$id]}
    unset "running[$id]"
    line=$(grep -aE 'Total: [0-9]+, Errors: [0-9]+, Failed: [0-9]+' "$log" | tail -n 1)
    count() { if [[ $line =~ $1:\ ([0-9]+) ]]; then echo "${BASH_REMATCH[1]}"; else echo 0; fi; }
    bad=$(($(count Failed) + $(count Errors)))
    good=$(($(count Total) - $(count Failed) - $(count Skipped) - $(count 'Not Run')))
    [ "$code" -eq 0 ] || [ "$bad" -ne 0 ] || bad=1
    if [ "$bad" -ne 0 ]; then cat "$log"; else sed -nE 's/^ *((sim|figure):[^;]*).*/\1/p' "$log"; fi
    [ -n "$line" ] || { echo "$name ended with code $code and no summary"; bad=1; }
    printf '%-14s %5d passed %3d failed %4d s\n' "$name" "$good" "$bad" $((SECONDS - began[$name]))
    passed=$((passed + good)) failed=$((failed + bad))
}

if ! build; then
    echo "The build failed."
    echo "0 passed, 1 failed"
    exit 1
fi
echo "built in $SECONDS s"
# One more than there are processors, since some of them only wait.
for name in "${chosen[@]}"; do
    [ ${#running[@]} -le "$(nproc)" ] || finish
    start "$name"
done
while [ ${#running[@]} -gt 0 ]; do finish; done
echo "in $SECONDS s"
echo "$passed passed, $failed failed"
[ "$failed" -eq 0 ]
