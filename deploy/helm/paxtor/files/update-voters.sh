#!/bin/sh
# Restarts the voters whose pods are older than their StatefulSet, one at a time, and never a ready one while another
# is unavailable. It evicts the pods, so the disruption budget also orders it with drains and with other runs of itself.
# It can be interrupted and run again.
# Kubernetes can report a voter as ready for up to a minute after its machine has failed. While two voters are not
# ready, the budget refuses to evict any running pod, so delete those that cannot work yourself.
set -eu

usage() {
    echo "Usage: update-voters.sh [STATEFULSET] [--timeout SECONDS] [OPTION OF KUBECTL...]"
    echo "The defaults are paxtor, and 600 seconds for each voter. Example: update-voters.sh paxtor --namespace infra"
    exit "$1"
}
name=paxtor timeout=600
case ${1:--} in -*) ;; *) name=$1; shift ;; esac
# Leaves the options of kubectl in "$@".
previous=
for argument in "$@"; do
    shift
    case $previous:$argument in
        --timeout:*) timeout=$argument ;;
        *:--timeout) timeout= ;;
        *:--timeout=*) timeout=${argument#*=} ;;
        *:-h | *:--help) usage 0 ;;
        *) set -- "$@" "$argument" ;;
    esac
    previous=$argument
done
case $timeout in '' | *[!0-9]* | ??????????*) usage 64 >&2 ;; esac

# Sets "next" to the pod that may restart now, or else "waiting" to the reason. Neither is set when all is done.
look() {
    next='' waiting='' outdated='' unready='' names='' i=0
    while [ $i -lt "$replicas" ]; do names="$names $name-$i" i=$((i + 1)); done
    # The pods come first, so that the status of the StatefulSet is no older than they are.
    # shellcheck disable=SC2086 # One argument for each name.
    pods=$(kubectl "$@" get pods $names --ignore-not-found --output go-template='
        {{- define "pod"}}{{.metadata.name}} {{.metadata.uid}} {{index .metadata.labels "controller-revision-hash"}}
        {{- if .metadata.deletionTimestamp}} Terminating
        {{- else}}{{range .status.conditions}}{{if eq .type "Ready"}} {{.status}}{{end}}{{end}}{{end}}{{"\n"}}{{end}}
        {{- if .items}}{{range .items}}{{template "pod" .}}{{end}}{{else}}{{template "pod" .}}{{end}}') || return
    status=$(kubectl "$@" get statefulset "$name" --output go-template='{{.metadata.generation}}:
        {{- with .status}}{{.observedGeneration}}:{{.availableReplicas}}:{{.updateRevision}}{{end}}') || return
    IFS=: read -r generation observed available wanted <<END
$status
END
    if [ "$generation" != "$observed" ]; then
        waiting="Kubernetes has not processed the change yet"
        return
    fi
    for pod in $names; do
        read -r _ uid revision ready <<END
$(echo "$pods" | grep "^$pod ")
END
        [ "$ready" = True ] || unready="$unready $pod"
        if [ -z "$uid" ] || [ "$revision" = "$wanted" ] || [ "$ready" = Terminating ]; then continue; fi
        # One that is down goes first, since the change may be its fix.
        if [ "$ready" = True ]; then outdated="$pod $uid"; else next="$pod $uid"; fi
    done
    if [ -n "$unready" ]; then
        waiting="not ready:$unready"
    elif [ "$available" != "$replicas" ]; then
        waiting="a voter has been ready for less than minReadySeconds"
    else
        next=$outdated
    fi
}

replicas=$(kubectl "$@" get statefulset "$name" --output jsonpath='{.spec.replicas}') || usage 1 >&2
[ "$replicas" -gt 0 ] || { echo "$name has no pods."; exit 0; }
namespace=$(kubectl "$@" get statefulset "$name" --output jsonpath='{.metadata.namespace}')
since=$(date +%s) said=
while :; do
    look "$@" || next='' waiting="kubectl has failed"
    if [ -n "$next" ]; then
        pod=${next% *}
        # The uid protects a pod that has replaced this one meanwhile.
        if answer=$(kubectl "$@" create --raw "/api/v1/namespaces/$namespace/pods/$pod/eviction" --filename - 2>&1 <<END
{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "$pod"},
 "deleteOptions": {"preconditions": {"uid": "${next#* }"}}}
END
        ); then
            echo "Restarting $pod."
            since=$(date +%s) said=
            continue
        fi
        waiting="${waiting:+$waiting; }$pod cannot be evicted: $answer"
    elif [ -z "$waiting" ]; then
        echo "All $replicas voters are up to date and available."
        exit 0
    fi
    [ "$waiting" = "$said" ] || echo "Waiting: $waiting"
    said=$waiting
    if [ $(($(date +%s) - since)) -ge "$timeout" ]; then
        echo "The update has stopped after $timeout s without progress. 'kubectl describe pod' and 'paxtor status'" \
            "show why a voter is not ready. Fix that, then run this again. While two voters are not ready, the" \
            "budget protects both: use 'kubectl delete pod' on those that need the update to work." >&2
        exit 1
    fi
    sleep 1
done
