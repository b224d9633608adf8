#!/bin/sh
# Runs a program that uses Paxtor, and outlives it until its crash witness has reported. When the first process of a
# container exits, Linux kills all others, and the locks of a crashed program then stay held until its session expires.
#   ENTRYPOINT ["/entrypoint.sh", "dotnet", "Shop.dll"]
[ $# -gt 0 ] || { echo "Usage: entrypoint.sh PROGRAM [ARGUMENT...]" >&2; exit 64; }

program='' stop=''
# A program in the background ignores SIGINT.
trap 'signalled=yes stop=yes; [ -z "$program" ] || kill -TERM "$program" 2>/dev/null' TERM INT
trap 'signalled=yes; [ -z "$program" ] || kill -HUP "$program" 2>/dev/null' HUP
exec 3<&0
"$@" <&3 3<&- &
program=$!
[ -z "$stop" ] || kill -TERM "$program"
# A signal also ends the wait. Wait again only then: where sh is bash, it tells the exit code only once.
while :; do
    signalled=''
    wait "$program"
    code=$?
    if [ -z "$signalled" ] || [ $code -le 128 ]; then break; fi
done

# At most 10 s, since the witness also waits for child processes of the program. The brackets hide grep from itself.
checks=0
while [ $checks -lt 100 ]; do
    cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\0' ' ' | grep -q "paxtor-witnes[s] $program " || break
    sleep 0.1
    checks=$((checks + 1))
done
exit "$code"
