#!/bin/sh
# Runs a program that uses Paxtor, and outlives it until its crash witness has reported. When the first process of a
# container exits, Linux kills all others, and the locks of a crashed program then stay held until its session expires.
#   ENTRYPOINT ["/entrypoint.sh", "dotnet", "Shop.dll"]
[ $# -gt 0 ] || { echo "Usage: entrypoint.sh PROGRAM [ARGUMENT...]" >&2; exit 64; }

program='' stop=''
# A program in the background ignores SIGINT.
trap 'stop=yes; [ -z "$program" ] || kill -TERM "$program" 2>/dev/null' TERM INT
trap '[ -z "$program" ] || kill -HUP "$program" 2>/dev/null' HUP
exec 3<&0
"$@" <&3 3<&- &
program=$!
[ -z "$stop" ] || kill -TERM "$program"
# A signal also ends the wait.
while kill -0 "$program" 2>/dev/null; do wait "$program"; done
wait "$program"
code=$?

# At most 10 s, since the witness also waits for child processes of the program. The brackets hide grep from itself.
checks=0
while [ $checks -lt 100 ]; do
    cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\0' ' ' | grep -q "paxtor-witnes[s] $program " || break
    sleep 0.1
    checks=$((checks + 1))
done
exit "$code"
