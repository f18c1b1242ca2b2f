# Three nodes as three containers, with TLS and a password: docker compose up
# Unless QUORATE_PASSWORD is set, the password is random: docker compose exec n1 cat /etc/quorate/certs/password
# Then: psql -h 127.0.0.1 -p 5433 -U quorate (docs/reference/operations/install.md shows how to verify the certificate)
x-node: &node
  build: .
  pull_policy: build # never start an image of older sources
  restart: unless-stopped
  stop_grace_period: 30s
  mem_limit: ${QUORATE_MEMORY:-3g}
  entrypoint:
    - bash
    - -ec
    - |
      QUORATE_PASSWORD=$${QUORATE_PASSWORD:-$$(cat /etc/quorate/certs/password)}
      export QUORATE_PASSWORD
      exec quorate "$$@"
    - quorate
  environment:
    PGPASSFILE: /etc/quorate/certs/pgpass # for psql and quorate under `docker compose exec`
    QUORATE_GC: ${QUORATE_GC:-}
    QUORATE_HOLD_VERSION: ${QUORATE_HOLD_VERSION:-}
    QUORATE_LOG: ${QUORATE_LOG:-warn}
    QUORATE_LOG_FORMAT: ${QUORATE_LOG_FORMAT:-}
    QUORATE_PASSWORD: ${QUORATE_PASSWORD:-}
    QUORATE_PLAINTEXT_CLIENTS: ${QUORATE_PLAINTEXT_CLIENTS:-loopback}
  depends_on:
    certificates:
      condition: service_completed_successfully

services:
  n1:
    <<: *node
    command: ["node", "--advertise", "n1:7433", "--data", "/var/lib/quorate", "--listen", "0.0.0.0:7433",
      "--join", "n1:7433,n2:7433,n3:7433", "--pg-host", "0.0.0.0", "--pg-port", "5433",
      "--http-host", "0.0.0.0",
      "--certs", "/etc/quorate/certs"]
    ports: ["127.0.0.1:5433:5433", "127.0.0.1:8433:8433"]
    volumes: ["n1:/var/lib/quorate", "certs:/etc/quorate/certs:ro"]
  n2:
    <<: *node
    command: ["node", "--advertise", "n2:7433", "--data", "/var/lib/quorate", "--listen", "0.0.0.0:7433",
      "--join", "n1:7433,n2:7433,n3:7433", "--pg-host", "0.0.0.0", "--pg-port", "5433",
      "--http-host", "0.0.0.0",
      "--certs", "/etc/quorate/certs"]
    ports: ["127.0.0.1:5434:5433", "127.0.0.1:8434:8433"]
    volumes: ["n2:/var/lib/quorate", "certs:/etc/quorate/certs:ro"]
  n3:
    <<: *node
    command: ["node", "--advertise", "n3:7433", "--data", "/var/lib/quorate", "--listen", "0.0.0.0:7433",
      "--join", "n1:7433,n2:7433,n3:7433", "--pg-host", "0.0.0.0", "--pg-port", "5433",
      "--http-host", "0.0.0.0",
      "--certs", "/etc/quorate/certs"]
    ports: ["127.0.0.1:5435:5433", "127.0.0.1:8435:8433"]
    volumes: ["n3:/var/lib/quorate", "certs:/etc/quorate/certs:ro"]
  # Bootstraps the cluster once, and notes that in its volume, so that nodes whose volumes are lost never become an empty database.
  # It then stays idle, because `up --wait` fails for a container that has exited.
  init:
    build: .
    pull_policy: build
    restart: on-failure
    stop_signal: SIGKILL
    entrypoint:
      - bash
      - -ec
      - |
        if [ ! -e /var/lib/quorate/bootstrapped ]; then
          quorate init --join n1:7433,n2:7433,n3:7433 --certs /etc/quorate/certs
          : >/var/lib/quorate/bootstrapped
        fi
        exec sleep infinity
    healthcheck:
      test: ["CMD", "test", "-e", "/var/lib/quorate/bootstrapped"]
      interval: 10s
      start_period: 120s
    volumes: ["init:/var/lib/quorate", "certs:/etc/quorate/certs:ro"]
    depends_on:
      certificates:
        condition: service_completed_successfully
  # Makes the certificate authority once, and a new node certificate each time. The nodes cannot read the authority's key.
  # The first run also generates a password. If QUORATE_PASSWORD is set, it leaves an empty file, so that no later run generates one.
  certificates:
    build: .
    pull_policy: build
    network_mode: none
    environment:
      QUORATE_PASSWORD: ${QUORATE_PASSWORD:-}
    entrypoint:
      - bash
      - -ec
      - |
        quorate cert --ca /etc/quorate/ca --out /etc/quorate/certs n1 n2 n3
        cd /etc/quorate/certs
        umask 077
        if [ ! -e password ]; then
          : >password.new
          if [ -z "$$QUORATE_PASSWORD" ]; then
            random=$$(od -An -N16 -tx1 /dev/urandom)
            echo "$${random// /}" >password.new
            echo "*:*:*:quorate:$${random// /}" >pgpass
          fi
          sync password.new
          mv password.new password
        fi
        if [ -s password ]; then
          echo "Unless it had another before, the user quorate has a generated password. To read it, run:"
          echo "  docker compose exec n1 cat /etc/quorate/certs/password"
        fi
    healthcheck:
      disable: true
    volumes: ["ca:/etc/quorate/ca", "certs:/etc/quorate/certs"]
    depends_on:
      volume-owner:
        condition: service_completed_successfully
  # Hands files that belong to another user, such as root, to the image's user. Exits before the nodes start.
  volume-owner:
    build: .
    user: "0:0"
    network_mode: none
    entrypoint: ["chown", "-R", "10001:10001", "/volumes"]
    healthcheck:
      disable: true
    volumes: ["n1:/volumes/n1", "n2:/volumes/n2", "n3:/volumes/n3", "init:/volumes/init", "ca:/volumes/ca", "certs:/volumes/certs"]

volumes:
  ca:
  certs:
  init:
  n1:
  n2:
  n3:
