# Three voters, and three identical replicas of an application that uses them. In the root of your clone:
#   docker build -t paxtor .
#   dotnet publish samples/Aspire/Shop -t:PublishContainer      # the image "shop"; or name your own below
#   (umask 077; echo "PAXTOR_SECRET=$(docker run --rm paxtor secret new)" >deploy/.env)
#   docker compose -f deploy/compose.yaml up --detach
#   docker compose -f deploy/compose.yaml exec voter1 paxtor status
#   docker compose -f deploy/compose.yaml --profile monitoring up --detach      # Prometheus at 127.0.0.1:9090
# On one machine, this survives the loss of a container, but not that of the machine or its disk.
name: paxtor

x-voter: &voter
  image: paxtor
  pull_policy: never # Remove this once the image is in your own registry.
  command: [node, --health, "*:4701"] # Probes and /metrics, for the containers of this network only.
  restart: unless-stopped
  cap_drop: [ALL]

x-voter-environment: &voter-environment
  PAXTOR_QUORUM: v1@voter1:4700,v2@voter2:4700,v3@voter3:4700
  PAXTOR_SECRET: ${PAXTOR_SECRET:?put the output of paxtor secret new into deploy/.env}
  PAXTOR_DATA: /home/app/data # A new volume gets the owner of /home/app. Elsewhere it would belong to root.
  # Add this after the first start. Otherwise voters that have lost all volumes become a new cluster.
  # PAXTOR_FOUND: "false"

services:
  voter1:
    <<: *voter
    environment:
      <<: *voter-environment
      PAXTOR_NAME: v1@voter1
    volumes: [voter1:/home/app]
  voter2:
    <<: *voter
    environment:
      <<: *voter-environment
      PAXTOR_NAME: v2@voter2
    volumes: [voter2:/home/app]
  voter3:
    <<: *voter
    environment:
      <<: *voter-environment
      PAXTOR_NAME: v3@voter3
    volumes: [voter3:/home/app]

  # An application with builder.AddPaxtor(). "docker compose ps" shows the port of each replica.
  shop:
    image: shop
    pull_policy: never
    restart: unless-stopped
    stop_grace_period: 40s # Running work has the host's 30 s.
    deploy:
      replicas: 3
    environment:
      ConnectionStrings__paxtor: Quorum=v1@voter1:4700,v2@voter2:4700,v3@voter3:4700;Secret=${PAXTOR_SECRET}
    ports: ["127.0.0.1::8080"]
    depends_on: [voter1, voter2, voter3] # The replicas then stop first, while they can still release their actors.

  # Scrapes the voters and evaluates the alerts.
  prometheus:
    image: prom/prometheus:v3.5.0
    profiles: [monitoring]
    restart: unless-stopped
    volumes:
      - ./prometheus.yaml:/etc/prometheus/prometheus.yml:ro
      - ./helm/paxtor/files/alerts.yaml:/etc/prometheus/helm/paxtor/files/alerts.yaml:ro
    ports: ["127.0.0.1:9090:9090"]

volumes:
  voter1:
  voter2:
  voter3:
