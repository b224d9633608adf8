#!/usr/bin/env bash
# Fetches programs for the long tests that this machine's packages do not offer, and prints the folder that holds them.
# Nothing is installed, and root is not needed. The folders stay in ~/.cache/paxtor-tests: delete it for newer versions.
# XDG_CACHE_HOME moves it, as the tests do to /var/cache for root's PostgreSQL.
#
#   fetch.sh debian SUITE ARCHITECTURE PACKAGE...   unpacks exactly these packages, without their dependencies
#   fetch.sh conda PACKAGE...                       an environment of conda-forge, with its programs in bin/
#   fetch.sh nuget PACKAGE/VERSION...               unpacks exactly these, each into package/version in lower case
set -euo pipefail
case ${1:-}:$# in
    debian:[123] | conda:1 | nuget:1) false ;;
    debian:* | conda:* | nuget:*) ;;
    *) false ;;
esac || { sed -n '2,/^set /s/^# \?//p' "$0" >&2; exit 64; }

cache=${XDG_CACHE_HOME:-$HOME/.cache}/paxtor-tests
folder=$cache/$1-$(printf '%s\n' "$@" | sha256sum | cut -c1-12)
mkdir -p "$cache"

# debian SUITE ARCHITECTURE PACKAGE...: with package lists of its own, so that the machine's stay as they are.
debian() {
    local keys=/usr/share/keyrings/debian-archive-keyring.gpg apt=$folder.apt mirror file options
    # shellcheck disable=SC2016 # apt-get expands this.
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1) || true
    if [ -z "$mirror" ] || [ ! -e $keys ]; then
        echo "${*:3} of Debian's $1 come from this machine's Debian mirror. Use Debian, and run apt-get update first."
        exit 69
    fi
    rm -rf "$apt"
    mkdir -p "$apt/lists/partial" "$apt/none" "$folder"
    touch "$apt/status"
    echo "deb [arch=$2 signed-by=$keys] $mirror $1 main" >"$apt/sources.list"
    options=(-qq -o "Dir::Etc::SourceList=$apt/sources.list" -o "Dir::Etc::SourceParts=$apt/none" -o "Dir::Cache=$apt"
        -o "Dir::State::Lists=$apt/lists" -o "Dir::State::status=$apt/status" -o "APT::Architecture=$2"
        -o "APT::Architectures=$2" -o Acquire::Languages=none -o "APT::Sandbox::User=$(id -un)")
    apt-get "${options[@]}" --error-on=any update
    (cd "$apt" && apt-get "${options[@]}" download "${@:3}")
    for file in "$apt"/*.deb; do dpkg -x "$file" "$folder"; done
    rm -rf "$apt"
}

# conda_forge PACKAGE...
conda_forge() {
    local manager
    manager=$(type -P micromamba mamba conda | head -n 1) || true
    [ -n "$manager" ] || { echo "Fetching $* from conda-forge needs micromamba, mamba or conda on the PATH."; exit 69; }
    "$manager" create --yes --quiet --prefix "$folder" --override-channels --channel conda-forge "$@"
}

# nuget PACKAGE/VERSION...
nuget() {
    local package items=
    for package in "$@"; do items+="<PackageDownload Include='${package%/*}' Version='[${package#*/}]' />"; done
    mkdir -p "$folder"
    echo "<Project Sdk='Microsoft.NET.Sdk'><ItemGroup>$items</ItemGroup></Project>" >"$folder/fetch.csproj"
    dotnet restore "$folder/fetch.csproj" -v q --packages "$folder" -p:TargetFramework=net11.0 --disable-build-servers
}

# Several tests may ask for the same folder at once.
exec 9>"$folder.lock"
flock 9
if [ ! -e "$folder/.complete" ]; then
    rm -rf "$folder"
    if [ "$1" = conda ]; then conda_forge "${@:2}" >&2; else "$@" >&2; fi
    touch "$folder/.complete"
fi
echo "$folder"
