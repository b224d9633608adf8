#!/usr/bin/env bash
# Builds the manual and the API reference into artifacts/site. A warning, such as a broken link, fails the build.
#
#   docs/site/build.sh [--serve [--port 8080]]
set -euo pipefail
case ${1:-} in
    '' | --serve) ;;
    *) sed -n '2,/^set /s/^# \?//p' "$0" >&2; exit 64 ;;
esac
cd "$(dirname "$0")/../.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
root=$PWD

dotnet tool restore >/dev/null
dotnet restore Packages.slnf -v q
# docfx compiles the libraries itself, with these source generators.
for project in Paxtor.Generators{,.CodeFixes,.Loop,.Protobuf}; do
    dotnet build "src/$project" -c Release --no-restore -v q -clp:NoSummary
done

rm -rf artifacts/site artifacts/site-source
mkdir -p artifacts/site-source
tar -c --exclude=docs/site docs CHANGELOG.md CONTRIBUTING.md SECURITY.md tests/simulator.md |
    tar -xC artifacts/site-source
cd artifacts/site-source
cp -R "$root"/docs/site/{docfx.json,toc.yml,template} "$root/src/icon.svg" .
cp "$root/README.md" index.md
dotnet docfx metadata --warningsAsErrors --logLevel Warning

# page_for FILE: prints the page that stands for a file of the repository: its type's, or one that lists the file.
page_for() {
    local type page
    if [[ $1 == src/*.cs ]]; then
        type=$(sed -n 's/^namespace \(.*\);/\1/p' "$root/$1").$(basename "$1" .cs)
        for page in "api/$type.yml" "api/$type-1.yml"; do
            [ ! -f "$page" ] || { echo "$page"; return; }
        done
    fi
    page=files/${1#.}.md
    mkdir -p "${page%/*}"
    printf '%s\n' --- '_noindex: true' --- "# $1" "~~~~${1##*.}" "$(cat "$root/$1")" '~~~~' >"$page"
    echo "$page"
}

# The pages link to source files, so that they work in the repository too.
links=$(grep -roE --include='*.md' '\]\([^):#]+\)' . | sort -u)
while IFS=':()' read -r page _ link; do
    file=$(realpath -m --relative-to=. "${page%/*}/$link")
    [ -e "$file" ] || [ ! -f "$root/$file" ] || sed -i "s|]($link)|](~/$(page_for "$file"))|g" "$page"
done <<<"$links"

dotnet docfx build --warningsAsErrors --logLevel Warning
rm ../site/manifest.json # Browsers do not read it, and it has paths of this machine.
echo "The site is in artifacts/site."
[ $# -eq 0 ] || exec dotnet docfx serve ../site "${@:2}"
