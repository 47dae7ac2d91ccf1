apiVersion: v2
name: walrus
description: A replicated log that speaks the Kafka protocol
type: application
version: 0.4.0
