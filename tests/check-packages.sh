#!/usr/bin/env bash
# Uses packages as a new user would, in an empty folder with an empty package cache: runs the README's programs and the
# tool, and builds a template. release.sh runs this before it publishes.
# Usage: check-packages.sh FOLDER VERSION
set -euo pipefail
fail() { echo "$*" >&2; exit 1; }
[[ $# -eq 2 && -d $1 ]] || { echo "Usage: $0 FOLDER-OF-PACKAGES VERSION" >&2; exit 64; }
feed=$(realpath "$1") version=$2
readme=$(realpath "$(dirname "$0")/../README.md")

for package in "$feed"/*nupkg; do
    [ -f "$package" ] || fail "$feed has no packages. Run: dotnet pack Packages.slnf -c Release -o $feed"
    [[ ${package%.*} == *".$version" ]] || fail "${package##*/} is not version $version. See src/Version.targets."
done

work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"
mkdir data
export NUGET_PACKAGES=$work/cache XDG_DATA_HOME=$work/data
ln -s "$feed" feed
# The mapping keeps a published package from standing in for a missing one.
cat >nuget.config <<'XML'
<configuration>
  <fallbackPackageFolders><clear /></fallbackPackageFolders>
  <packageSources>
    <clear />
    <add key="feed" value="feed" />
    <add key="nuget.org" value="https://api.nuget.org/v3/index.json" />
  </packageSources>
  <packageSourceMapping>
    <clear />
    <packageSource key="feed"><package pattern="Paxtor*" /></packageSource>
    <packageSource key="nuget.org"><package pattern="*" /></packageSource>
  </packageSourceMapping>
</configuration>
XML

quietly() { "$@" >"$work/log" 2>&1 || { cat "$work/log" >&2; fail "'$*' failed. Its output is above."; }; }

# run_file NAME: a file-based program, which may wait for Enter. It must print something, and exit with 0.
run_file() {
    mkdir "$1"
    sed -E "s,^#:(project .*/|package )(Paxtor[A-Za-z.]*).*,#:package \2@$version," "$1.txt" >"$1/app.cs"
    quietly dotnet build "$1/app.cs"
    quietly env -C "$1" timeout -k 10 120 dotnet run --no-build app.cs <<<''
    grep -m 3 . log || fail "The program printed nothing. Check it in README.md."
}

# run_web NAME: the Program.cs of a web project. It must start, answer its POST route, and shut down gracefully.
run_web() {
    local server url route
    quietly dotnet new web -o "$1" --no-restore
    cp "$1.txt" "$1/Program.cs"
    quietly dotnet add "$1" package Paxtor --version "$version" --no-restore
    quietly dotnet build "$1" -o "$1/bin"
    env -C "$1" timeout --foreground -k 10 120 \
        dotnet "bin/$1.dll" --environment Development --urls http://127.0.0.1:0 >"$1.log" 2>&1 &
    server=$!
    until grep -qs 'Application started' "$1.log"; do
        kill -0 "$server" 2>/dev/null || fail "The program did not start: $(<"$1.log")"
        sleep 0.2
    done
    url=$(sed -n 's/.*Now listening on: //p' "$1.log")
    while read -r route; do
        curl -fsS --noproxy '*' -X POST -w " from POST $route\n" "$url$route" || fail "The call failed: $(<"$1.log")"
    done < <(sed -nE 's/.*MapPost\("([^"]+)".*/\1/p' "$1.txt" | tr -d '{}')
    kill "$server"
    wait "$server" || fail "The program exited with $?: $(<"$1.log")"
}

awk '/^```/ { file = /^```csharp/ ? "Readme" (++count) ".txt" : ""; next } file { print >file }' "$readme"
for block in Readme*.txt; do
    [ -f "$block" ] || fail "README.md has no csharp block. Point $0 at the page with the first programs."
    echo "Program ${block//[^0-9]/} of README.md"
    if grep -q '^#:' "$block"; then run_file "${block%.txt}"; else run_web "${block%.txt}"; fi
done

echo "The tool"
quietly dotnet tool install Paxtor.Cli --version "$version" --tool-path tool
reported=$(tool/paxtor --version)
[ "${reported%%+*}" = "$version" ] || fail "The tool has version '$reported', not $version. See src/Version.targets."
quietly tool/paxtor secret new

echo "The template paxtor-web"
quietly dotnet new install "$feed/Paxtor.Templates.$version.nupkg" --debug:custom-hive "$work/hive"
quietly dotnet new paxtor-web -o Shop --debug:custom-hive "$work/hive"
quietly dotnet build Shop
