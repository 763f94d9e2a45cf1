# Three servers and a gateway, for development. There is no TLS, so ports are published on loopback only.
#
#   docker compose up -d
name: meridian

x-service: &service
  image: ${MERIDIAN_IMAGE:-meridian:0.6.0}
  restart: unless-stopped
  mem_limit: 1g
  cap_drop: [ALL]
  ulimits: {nofile: 65536}

x-server: &server
  <<: *service
  stop_grace_period: 30s
  configs:
    - {source: cluster, target: /etc/cluster.yaml}
  command:
    - server
    - --cluster=/etc/cluster.yaml
    - --data=/var/lib/meridian/data
    - --listen=0.0.0.0:7101
    - --health=0.0.0.0:8101
    - --require-init # for an image of release 0.5.0
    - --replaces=auto
    - --insecure

services:
  server1:
    <<: *server
    environment: {MERIDIAN_NODE: "1"}
    volumes: ["data1:/var/lib/meridian"]
    ports: ["127.0.0.1:7101:7101", "127.0.0.1:8101:8101"]
  server2:
    <<: *server
    environment: {MERIDIAN_NODE: "2"}
    volumes: ["data2:/var/lib/meridian"]
    ports: ["127.0.0.1:7102:7101", "127.0.0.1:8102:8101"]
  server3:
    <<: *server
    environment: {MERIDIAN_NODE: "3"}
    volumes: ["data3:/var/lib/meridian"]
    ports: ["127.0.0.1:7103:7101", "127.0.0.1:8103:8101"]
  gateway:
    <<: *service
    command:
      - gateway
      - --connect=server1:7101,server2:7101,server3:7101
      - --postgres=0.0.0.0:5432
      - --http=0.0.0.0:6101
      - --insecure
      # Add this for applications that do not retry transactions:
      # - --read-committed
      # Add these, and the port below, for clients of etcd:
      # - --etcd=0.0.0.0:2379
      # - --etcd-advertise=http://127.0.0.1:2379
    ports:
      - "127.0.0.1:5432:5432"
      - "127.0.0.1:6101:6101"
      # - "127.0.0.1:2379:2379"
  # Its volume records the creation, so that servers which have lost their volumes do not become a new cluster.
  init:
    <<: *service
    restart: on-failure
    volumes: ["created:/var/lib/meridian"]
    command: [init, "--at=server1:8101", "--once=/var/lib/meridian/created"]

configs:
  cluster:
    content: |
      cluster: compose
      nodes:
        - {id: 1, region: local, host: server1, port: 7101}
        - {id: 2, region: local, host: server2, port: 7101}
        - {id: 3, region: local, host: server3, port: 7101}
      shards: {spread: 6, replicas: 3}

volumes:
  created:
  data1:
  data2:
  data3:
