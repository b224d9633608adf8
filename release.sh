#!/usr/bin/env bash
# Releases the commit of a tag: runs the long tests, packs, checks the packages, builds the image and the chart, and
# only then publishes them. It works in a fresh clone, and leaves its results in artifacts/release. If it fails while
# publishing, run it again. .github/workflows/release.yml runs it for each tag.
#
#   ./release.sh [--dry-run] [--skip-tests] TAG
#
#   TAG           v1.2.3, or a prerelease such as v1.2.3-rc.1
#   --dry-run     publishes nothing and needs no variables; takes HEAD if the tag does not exist
#   --skip-tests  for a commit that has already passed ./test.sh --long
#
#   REPOSITORY_URL                  https://github.com/OWNER/NAME
#   GH_TOKEN                        may create a release, a branch and a pull request there
#   REGISTRY                        such as ghcr.io/owner; gets the image "paxtor" and the chart "charts/paxtor"
#   REGISTRY_USER, REGISTRY_TOKEN   may push there
#   NUGET_API_KEY                   may push to NUGET_SOURCE, by default nuget.org
set -euo pipefail
cd "$(dirname "$0")"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
# Only the commands that publish inherit credentials. With the last one, a build could get a NuGet key of its own.
export -n GH_TOKEN REGISTRY_TOKEN NUGET_API_KEY ACTIONS_ID_TOKEN_REQUEST_TOKEN

fail() { echo "$*" >&2; exit 1; }
usage() { echo "$* See ./release.sh --help." >&2; exit 64; }
step() { current=$1; printf '\n== %s\n' "$1"; }
need() { command -v "$1" >/dev/null || fail "$1 is not on the PATH. Install $2."; }
github() { GH_TOKEN=$GH_TOKEN gh "$@" --repo "$REPOSITORY_URL"; }
git_commit() { git -c user.name=release.sh -c user.email=release@paxtor.invalid commit --quiet --no-gpg-sign "$@"; }
remote_git() { GH_TOKEN=$GH_TOKEN git -c credential.helper= -c 'credential.helper=!gh auth git-credential' "$@"; }

dry_run=false skip_tests=false tag=
for argument in "$@"; do
    case $argument in
        --dry-run) dry_run=true ;;
        --skip-tests) skip_tests=true ;;
        -h | --help) sed -n '2,/^set /s/^# \?//p' "${0##*/}"; exit ;;
        -*) usage "Unknown option '$argument'." ;;
        *) [ -z "$tag" ] || usage "Expected one tag, but got '$tag' and '$argument'."; tag=$argument ;;
    esac
done
# NuGet drops leading zeros and ignores case, and an image's tag cannot contain "+".
number='(0|[1-9][0-9]*)'
[[ $tag =~ ^v$number\.$number\.$number(-[a-z][a-z0-9]*(\.$number)?)?$ ]] ||
    usage "Expected a tag like v1.2.3 or v1.2.3-rc.1, but got '$tag'."
version=${tag#v} prerelease=false
[[ $version != *-* ]] || prerelease=true

need git git
[[ -e .git && $(git rev-parse --is-shallow-repository) == false ]] ||
    fail "A release needs a clone with the whole history. Clone the repository, or run: git fetch --unshallow --tags"
if ! commit=$(git rev-parse --verify --quiet "refs/tags/$tag^{commit}"); then
    $dry_run || fail "The tag $tag does not exist. Create and push it, or add --dry-run."
    commit=$(git rev-parse HEAD)
fi
# Without its record, the tests would not check compatibility with the previous release.
earlier=(--match 'v[0-9]*' --exclude '*-*' --exclude "${tag%%-*}")
if previous=$(git describe --tags --abbrev=0 "${earlier[@]}" "$commit" 2>/dev/null); then
    git grep -q "^$(git rev-parse "$previous^{commit}" | cut -c1-7)" "$commit" -- tests/releases.txt ||
        fail "tests/releases.txt lacks $previous. Merge release/$previous first, or delete that tag if it failed."
fi

section() { git show "$commit:CHANGELOG.md" | awk -v name="$1" '/^## / { inside = $2 == name; next } inside'; }
notes=$(section "${version%%-*}")
[ -n "$notes" ] || notes=$(section Unreleased)
grep -qvE '^(#|\s*$)' <<<"$notes" ||
    fail "CHANGELOG.md of ${commit:0:8} has no release notes. Commit them under '## Unreleased' or '## ${version%%-*}'."

need dotnet "the .NET 11 SDK"
need curl curl
$prerelease || need pg_virtualenv "Debian's or Ubuntu's package postgresql"
$prerelease || need etcd "Debian's or Ubuntu's package etcd-server"
$prerelease || need etcdctl "Debian's or Ubuntu's package etcd-client"
helm=$(command -v helm) || helm=$(tests/fetch.sh conda kubernetes-helm)/bin/helm || need helm Helm
has_engine=true
docker info >/dev/null 2>&1 || has_engine=false
if ! $dry_run; then
    for name in REPOSITORY_URL GH_TOKEN REGISTRY REGISTRY_USER REGISTRY_TOKEN NUGET_API_KEY; do
        [ -n "${!name:-}" ] || usage "$name is not set. Set it, or add --dry-run."
    done
    need gh "the GitHub CLI"
    $has_engine || fail "The image cannot be built, since 'docker info' fails. Install and start Docker."
    [[ $(dotnet nuget push --help) == *NUGET_API_KEY* ]] ||
        fail "This SDK cannot read NUGET_API_KEY from the environment. Install the latest .NET 11 SDK."
    [[ $(remote_git ls-remote "$REPOSITORY_URL" "refs/tags/$tag" "refs/tags/$tag^{}") == *"$commit"* ]] ||
        fail "$REPOSITORY_URL has no tag $tag at ${commit:0:8}. Push the tag, and check GH_TOKEN."
fi
registry=${REGISTRY:-registry.invalid}
[[ $registry =~ ^[a-z0-9.-]+(:[0-9]+)?(/[a-z0-9._-]+)*$ ]] ||
    usage "REGISTRY is '$registry'. Write it like ghcr.io/owner, in lower case and without a scheme."
image=$registry/paxtor

results=$PWD/artifacts/release
work=$(mktemp -d)
outcome="Nothing was published."
finish() {
    if [ -z "$current" ]; then
        rm -rf "$work"
    else
        rm -rf "$work/logins"
        echo "The step '$current' failed. $outcome The clone is kept in $work." >&2
    fi
}
trap finish EXIT

step "Clone ${commit:0:8} as $tag"
rm -rf "$results"
mkdir -p "$results"
echo "${notes#$'\n'}" >"$results/notes.md"
# The version comes from "git describe", which might prefer a release candidate's tag on the same commit.
git clone --quiet --no-checkout --no-tags . "$work/paxtor"
cd "$work/paxtor"
git checkout --quiet --detach "$commit"
git update-ref "refs/tags/$tag" "$commit"
# The packages link to this URL.
[ -z "${REPOSITORY_URL:-}" ] || git remote set-url origin "$REPOSITORY_URL"

if ! $skip_tests; then
    step "Run the long tests"
    ./test.sh --long
    git clean --quiet -dffx
fi

step "Pack"
dotnet pack Packages.slnf -c Release -v q -o "$results/packages" \
    -p:ContinuousIntegrationBuild=true -p:RestoreLockedMode=true

step "Check the packages"
tests/check-packages.sh "$results/packages" "$version"

if $has_engine; then
    step "Build the image"
    docker build --pull --tag "$image:$version" --label "org.opencontainers.image.source=${REPOSITORY_URL:-}" .
    reported=$(docker run --rm "$image:$version" --version)
    [ "${reported%%+*}" = "$version" ] || fail "The image has version '$reported', not $version. Its build needs .git."
fi

step "Package the chart"
chart=$results/paxtor-$version.tgz
cp -R deploy/helm/paxtor "$work/chart"
sed -i -E "/^image:/,/^[a-z]/ { s|^(  repository:) \S+|\1 $image|; s|^(  tag:) \S+|\1 \"$version\"| }" \
    "$work/chart/values.yaml"
"$helm" package "$work/chart" --version "$version" --app-version "$version" --destination "$results"
manifest=$("$helm" template paxtor "$chart" --kube-version 1.34.0 --set existingSecret=paxtor)
[[ $manifest == *"\"$image:$version\""* ]] ||
    fail "The chart does not use $image:$version. Adapt release.sh to deploy/helm/paxtor/values.yaml."

if ! $prerelease; then
    step "Record the release"
    tests/record-release.sh "$version"
    git add --all
    git_commit -m "Record release $version" \
        -m "Later commits must open its data, and compile its manual and samples."
    git format-patch -1 --stdout >"$results/record.patch"
fi

if $dry_run; then
    current=
    printf '\n%s\n' "The dry run of $tag passed, and published nothing. Its results are in $results."
    ! $skip_tests || echo "The long tests were NOT run."
    $has_engine || echo "The image was NOT built, since 'docker info' fails here."
    exit 0
fi

step "Publish the image and the chart"
outcome="$tag may be partly published: fix the cause and run this again, without moving the tag."
export DOCKER_CONFIG=$work/logins HELM_REGISTRY_CONFIG=$work/logins/helm.json
docker login "${registry%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_TOKEN"
"$helm" registry login "${registry%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_TOKEN"
docker push "$image:$version"
"$helm" push "$chart" "oci://$registry/charts"

# After those, since a NuGet package can never be replaced.
step "Publish the packages"
push=(dotnet nuget push --source "${NUGET_SOURCE:-https://api.nuget.org/v3/index.json}" --skip-duplicate)
# Separately, or a rerun would skip the symbols of each package that is already there.
NUGET_API_KEY=$NUGET_API_KEY "${push[@]}" "$results/packages/*.nupkg" --no-symbols
NUGET_API_KEY=$NUGET_API_KEY "${push[@]}" "$results/packages/*.snupkg"

step "Publish the release notes"
github release view "$tag" >/dev/null 2>&1 ||
    github release create "$tag" --verify-tag --title "$tag" --notes-file "$results/notes.md" --prerelease=$prerelease

if ! $prerelease; then
    step "Open the pull request"
    branch=release/$tag
    opened=$(github pr list --head "$branch" --state all --json url --jq '.[].url')
    if [ -z "$opened" ]; then
        if ! remote_git ls-remote --exit-code origin "refs/heads/$branch" >/dev/null; then
            # A workflow's token may only push workflow files that another branch has, and they may have changed.
            remote_git fetch --quiet --no-tags origin HEAD
            git restore --source FETCH_HEAD --staged --worktree .github/workflows
            git_commit --amend --no-edit
            remote_git push --quiet origin "HEAD:refs/heads/$branch"
        fi
        github pr create --head "$branch" --title "Record release $version" --body "Merge this before the next release.

- If the checks do not start, approve them, or close and reopen this pull request.
- If the changelog gained entries after the tag, move them back under Unreleased.
- Compare each new records.txt with its listing.txt."
    fi
fi
current=
printf '\n%s\n' "Released $tag."
