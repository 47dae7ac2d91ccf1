# A three-node cluster. Clients on the host use 127.0.0.1:9091-9093; containers use node1:9091, node2:9092 and node3:9093.
# The console, the schema registry and the metrics are at the ports 9191-9193. The peer ports are not published.
# Set WALRUS_ADMIN_PASSWORD before the first start to require logins. docs/containers.md covers an existing cluster.
#   docker compose up --build --detach --wait
#   docker compose exec node1 walrus-cli cluster status
#   docker compose --profile hot-join up --detach --wait node4      adds a fourth node, at 127.0.0.1:9094
x-node: &node
  # node1 builds the image for all nodes.
  image: walrus
  pull_policy: never
  restart: unless-stopped
  environment:
    WALRUS_ADMIN_PASSWORD:
    WALRUS_ALLOW_OPEN_ACCESS:
    # Requests from the host arrive from Docker's network, like those of other containers. These settings serve them, and accept
    # their passwords without TLS. Remove them before you publish a port on another address than 127.0.0.1.
    WALRUS_CONSOLE: "on"
    WALRUS_SCHEMA_REGISTRY: "on"
    WALRUS_HTTP_TRUSTED_PROXY: 0.0.0.0/0
  # Shutdown drains requests for up to 20 s and closes the store in up to 10 s.
  stop_grace_period: 45s

services:
  node1:
    <<: *node
    build: .
    command: >-
      --node-id 1 --client-port 9091 --http-port 9191 --raft-port 6001 --raft-advertise-host node1 --client-advertise-host node1
      --listener host://0.0.0.0:19092 --advertised-listener host://127.0.0.1:9091
      --initial-peer node1:6001 --initial-peer node2:6002 --initial-peer node3:6003
    ports: ["127.0.0.1:9091:19092", "127.0.0.1:9191:9191"]
    volumes: ["node1:/data"]

  node2:
    <<: *node
    command: >-
      --node-id 2 --client-port 9092 --http-port 9192 --raft-port 6002 --raft-advertise-host node2 --client-advertise-host node2
      --listener host://0.0.0.0:19092 --advertised-listener host://127.0.0.1:9092
      --initial-peer node1:6001 --initial-peer node2:6002 --initial-peer node3:6003
    ports: ["127.0.0.1:9092:19092", "127.0.0.1:9192:9192"]
    volumes: ["node2:/data"]

  node3:
    <<: *node
    command: >-
      --node-id 3 --client-port 9093 --http-port 9193 --raft-port 6003 --raft-advertise-host node3 --client-advertise-host node3
      --listener host://0.0.0.0:19092 --advertised-listener host://127.0.0.1:9093
      --initial-peer node1:6001 --initial-peer node2:6002 --initial-peer node3:6003
    ports: ["127.0.0.1:9093:19092", "127.0.0.1:9193:9193"]
    volumes: ["node3:/data"]

  node4:
    <<: *node
    profiles: [hot-join]
    command: >-
      --node-id 4 --client-port 9094 --http-port 9194 --raft-port 6004 --raft-advertise-host node4 --client-advertise-host node4
      --listener host://0.0.0.0:19092 --advertised-listener host://127.0.0.1:9094
      --join node1:6001
    ports: ["127.0.0.1:9094:19092", "127.0.0.1:9194:9194"]
    volumes: ["node4:/data"]

volumes:
  node1:
  node2:
  node3:
  node4:
