# Sends the crash notices of a node as soon as its process has certainly ended. SessionWitness.cs has the proof.
#
# $1: the process id of the node
# $2: the seconds after which its session has expired anyway
# $3: the text that all programs have in their environment which the node started
# Standard input: the two notices, a line each, in the form of printf. A further line ends this process.
# Descriptors 3 and 4: the sockets for the notices

# The present /proc. One that is mounted over it later has no effect.
cd /proc || exit 1
command -v grep >/dev/null || exit 1
# The node may have inherited them, and one may hold the lock of a file.
exec 5>&- 6>&- 7>&- 8>&- 9>&-
# A supervisor sends these to all processes of a service; systemd's watchdog sends ABRT.
trap '' HUP INT QUIT ABRT USR2 ALRM TERM PIPE
trap : USR1
node=$1 seconds=$2 mark=$3

# Whether no instruction of the node can run any more.
is_dead() {
  # A /proc that shows nothing, or other processes, proves nothing.
  read -r line <self/stat || exit 1
  [ "${line%% *}" = $$ ] || exit 1
  set -- ${line##*) }
  [ -n "$2" ] || return 1
  # Rule 1: the kernel has given this process another parent.
  [ "$2" = "$node" ] || return 0
  # Rule 2: no thread of the node has memory any more, and these are all its threads.
  set -- $node/task/*
  threads=$* count=$#
  for thread in $threads; do
    read -r size line <$thread/statm || return 1
    [ "$size" = 0 ] || return 1
  done
  read -r line <$node/stat || return 1
  set -- ${line##*) }
  [ "${18}" = $count ] || return 1
  set -- $node/task/*
  [ "$*" = "$threads" ]
}

# Whether programs of the node still run.
has_programs() {
  # Nothing else runs in many containers. The kernel ends this process soon after the node, so grep would take too long.
  set -- [0-9]*
  [ "$*" != "1 $$" ] || return 1
  # The stacks come first: a copy of the node that runs a program meanwhile gets another stack, and then has the mark.
  grep -qsF -e "$mark" -e " $stack " [0-9]*/stat [0-9]*/environ
  found=$?
  # 2: the programs of other users cannot be read. More: grep could not search.
  [ $found -le 2 ] || exit 1
  return $found
}

# The first checks follow each other without a pause. Ends this process when the session has certainly expired.
wait_a_moment() {
  checks=$((checks + 1))
  [ $checks -lt 300 ] && return
  [ $checks -lt 400 ] && sleep 0.02 && return
  [ $seconds -gt 0 ] && sleep 1 || exit 1
  seconds=$((seconds - 1))
}

read -r first && read -r second || exit 1
is_dead && exit 1
# The address of the node's stack. A copy of the node has the same one until it runs a program. 0: it is hidden.
read -r line <$node/stat || exit 1
set -- ${line##*) }
[ "${26}" = 0 ] && stack=hidden || stack=${26}
echo ready >&0

# Sleeps until the kernel signals the end of the thread that started this process, or closes the other end of standard
# input. Neither is a proof.
read -r line && exit 0

checks=0
until is_dead; do wait_a_moment; done
# To look through all processes costs more.
checks=290
while has_programs; do wait_a_moment; done
printf "$first" >&3
printf "$second" >&4
