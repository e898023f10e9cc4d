# PostgreSQL, two relays and Redis, to try things out. See docs/start/install.md.
name: postrider

x-postrider: &postrider
  build: {context: ../.., dockerfile: packaging/container/Dockerfile}
  init: true
  cap_drop: [ALL]
  environment:
    PGPASSWORD: ${POSTGRES_PASSWORD:?choose a password}
  configs:
    - {source: postrider, target: /etc/postrider/postrider.toml}

services:
  postgres:
    image: postgres:15
    environment:
      POSTGRES_DB: shop
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?choose a password}
    healthcheck:
      # Over TCP: the server that runs during initialisation listens only on its socket.
      test: [CMD, pg_isready, --host, 127.0.0.1]
      interval: 2s
      retries: 30
    volumes: ["postgres:/var/lib/postgresql/data"]

  redis:
    image: redis:7
    command: [redis-server, --appendonly, "yes", --appendfsync, always]
    volumes: ["redis:/data"]

  migrate:
    <<: *postrider
    command: [migrate]
    depends_on:
      postgres: {condition: service_healthy}

  relay:
    <<: *postrider
    command: [relay, --loop]
    deploy: {replicas: 2}
    restart: unless-stopped
    stop_grace_period: 60s  # longer than relay.drain_timeout
    depends_on:
      migrate: {condition: service_completed_successfully}

configs:
  postrider:
    content: |
      store = "postgresql://postgres@postgres/shop?sslmode=disable"

      [[routes]]
      name = "all"
      events = ["*"]
      to = "redis://redis"
      redis = { stream = "events", create_stream = true }

volumes:
  postgres:
  redis:
