apiVersion: v2
name: postrider
description: Relays, workers and receivers of the Postrider outbox, and the job that migrates their database
type: application
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.25.0-0"
