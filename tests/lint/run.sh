#!/usr/bin/env bash
# Checks what the compiler does not see: shell scripts with shellcheck, JavaScript with ESLint, and the JSDoc types of
# JavaScript outside the tests with tsc. The files of older.txt are exempt.
# Usage: run.sh [FILE...], with paths from the root of the repository. Without any, it checks the whole tree.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
here=tests/lint

all_files() {
    if [ -e .git ]; then
        git ls-files -z --cached --others --exclude-standard
    else
        find . \( -name bin -o -name obj -o -name artifacts -o -name node_modules \) -prune -o -type f -printf '%P\0'
    fi
}
files=("$@")
[ $# -gt 0 ] || mapfile -d '' files < <(all_files | grep -zvxFf $here/older.txt)
[ ${#files[@]} -gt 0 ] || { echo "The files of the repository cannot be listed."; exit 1; }

shell=() scripts=() typed=()
for file in "${files[@]}"; do
    [ -f "$file" ] || continue # Deleted, but not yet committed.
    case $file in
        *.sh | *.bash) shell+=("$file") ;;
        *.js | *.mjs | *.cjs)
            scripts+=("$file")
            [[ $file == tests/* ]] || typed+=("$file")
            ;;
        *)
            IFS= read -r -n 80 first <"$file"
            [[ ! $first =~ ^#!.*[/\ ](ba|da)?sh($|\ ) ]] || shell+=("$file")
            ;;
    esac
done

total=0 failed=0
# check COUNT COMMAND...: runs the command if it has files to check.
check() {
    [ "$1" -gt 0 ] || return 0
    total=$((total + 1))
    "${@:2}" || failed=$((failed + 1))
}
# node_tool NAME ARGUMENT...: runs a tool in the version of package-lock.json.
node_tool() {
    if [ ! $here/node_modules/.package-lock.json -nt $here/package-lock.json ]; then
        npm ci --prefix $here --engine-strict --ignore-scripts --no-audit --no-fund --loglevel error \
            >/dev/null || return
    fi
    "$here/node_modules/.bin/$1" "${@:2}"
}
check ${#shell[@]} shellcheck -- "${shell[@]}"
check ${#scripts[@]} node_tool eslint --config $here/eslint.config.mjs --max-warnings 0 -- "${scripts[@]}"
check ${#typed[@]} node_tool tsc --allowJs --checkJs --noEmit --strict --target es2022 --module esnext \
    --moduleResolution bundler --lib es2023,dom,dom.iterable "${typed[@]}"
echo "Total: $total, Errors: 0, Failed: $failed"
[ "$failed" -eq 0 ]
