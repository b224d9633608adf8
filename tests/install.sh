#!/usr/bin/env bash
# Installs Debian packages for the tests, as root. The tests start their own servers, so no service is started, and the
# services that come with these packages do not start at the next boot either.
# Usage: install.sh PACKAGE...
set -euo pipefail
[ $# -gt 0 ] || { echo "Usage: $0 PACKAGE..."; exit 64; }
[ "$(id -u)" -eq 0 ] || { echo "Installing packages needs root. Run: sudo $0 $*"; exit 77; }
export DEBIAN_FRONTEND=noninteractive PATH=$PATH:/usr/sbin:/sbin

# The services that start at boot, by their System V names, which systemd follows.
enabled() { find /etc/rc2.d -name 'S*' -printf '%f\n' 2>/dev/null | cut -c4- | sort || true; }
before=$(enabled)

# Debian asks this program before it starts a service; 101 forbids it. The machine's own policy is put back afterwards.
policy=/usr/sbin/policy-rc.d
kept=$policy.before-paxtor
mark='# Written by tests/install.sh of Paxtor.'
finish() {
    rm -f "$policy"
    if [ -e "$kept" ] || [ -L "$kept" ]; then mv "$kept" "$policy"; fi
    for service in $(comm -13 <(echo "$before") <(enabled)); do update-rc.d "$service" disable >/dev/null; done
}
# A file with the mark is left from a run that was killed.
if { [ -e "$policy" ] || [ -L "$policy" ]; } && ! grep -qsF "$mark" "$policy"; then mv "$policy" "$kept"; fi
trap finish EXIT
printf '#!/bin/sh\n%s\nexit 101\n' "$mark" >"$policy"
chmod 755 "$policy"

# One unreachable source must not stop the installation from the others.
apt-get update -qq || echo "Not all package lists could be updated."
apt-get install -y -qq --no-install-recommends "$@" >/dev/null
