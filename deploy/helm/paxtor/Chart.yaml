apiVersion: v2
name: paxtor
description: The voters of a Paxtor quorum, for distributed locks, virtual actors and leader election in .NET
type: application
version: 0.1.0
kubeVersion: ">=1.29.0-0"
