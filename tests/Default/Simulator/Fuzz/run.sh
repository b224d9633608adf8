#!/usr/bin/env bash
# run.sh [MINUTES] [TARGET...]: lets afl-fuzz look for inputs that break a parser, so many minutes for each target.
# Installs by itself what it needs. Goes on where it was when it is run again. Ends with 1 when something was found;
# read an input again with: out/bin/Paxtor.Simulator.Tests read TARGET < INPUT
set -euo pipefail
cd "$(dirname "$0")"
minutes=${1:-10}
shift || true
out=${FUZZ_OUT:-$PWD/out}
mkdir -p "$out"
if ! command -v afl-fuzz >/dev/null; then
    apt-get update -qq >/dev/null
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq afl++ >/dev/null
fi
[ -x "$out/tool/sharpfuzz" ] || dotnet tool install SharpFuzz.CommandLine --version 2.3.0 --tool-path "$out/tool" >/dev/null
dotnet build .. -c Release -v q -nologo -clp:NoSummary
rm -rf "$out/bin" "$out/seeds"
cp -r ../bin/Release/net11.0 "$out/bin"
targets=("$@")
[ ${#targets[@]} -gt 0 ] || mapfile -t targets < <("$out/bin/Paxtor.Simulator.Tests" targets)
for target in "${targets[@]}"; do "$out/bin/Paxtor.Simulator.Tests" seeds "$target" "$out/seeds/$target"; done
for assembly in "$out"/bin/Paxtor*.dll; do [[ $assembly == *.Tests.dll ]] || "$out/tool/sharpfuzz" "$assembly"; done

export AFL_SKIP_CPUFREQ=1 AFL_I_DONT_CARE_ABOUT_MISSING_CRASHES=1 AFL_SKIP_BIN_CHECK=1 AFL_NO_AFFINITY=1 AFL_NO_UI=1 AFL_AUTORESUME=1
export AFL_FORKSRV_INIT_TMOUT=60000 DOTNET_TieredPGO=0 DOTNET_GCHeapHardLimit=0x20000000
found=0
for target in "${targets[@]}"; do
    nice -n 10 afl-fuzz -i "$out/seeds/$target" -o "$out/$target" -V $((minutes * 60)) -t 10000 -- \
        "$out/bin/Paxtor.Simulator.Tests" read "$target" >"$out/$target.log" 2>&1 || { tail -n 20 "$out/$target.log"; exit 2; }
    figure() { awk -v name="$1" '$1 == name { print $3 }' "$out/$target/default/fuzzer_stats"; }
    printf '%-10s %6d s %12d inputs %6d edges %4d crashes %4d hangs\n' "$target" \
        "$(figure run_time)" "$(figure execs_done)" "$(figure edges_found)" "$(figure saved_crashes)" "$(figure saved_hangs)"
    found=$((found + $(figure saved_crashes) + $(figure saved_hangs)))
done
[ "$found" -eq 0 ] || { ls -d "$out"/*/default/{crashes,hangs}/id* 2>/dev/null; exit 1; }
