# One Quorate node. The image holds the tarball and starts its launcher, which sets the JVM flags.
FROM maven:3.10-eclipse-temurin-25-resolute AS build
WORKDIR /src
COPY . .
RUN --mount=type=cache,target=/root/.m2 mvn -B -ntp -DskipTests -pl server -am package
RUN mkdir /opt/quorate && tar -xzf server/target/quorate-*.tar.gz -C /opt/quorate --strip-components=1

FROM eclipse-temurin:25-jre-resolute
# The PostgreSQL client provides the health check and psql. /quorate-data is the default directory of `start`.
RUN apt-get update \
  && apt-get install -y --no-install-recommends postgresql-client \
  && rm -rf /var/lib/apt/lists/* \
  && groupadd --gid 10001 quorate \
  && useradd --uid 10001 --gid 10001 --create-home quorate \
  && install -d -o 10001 -g 10001 /var/lib/quorate /quorate-data \
  && mkdir /docker-entrypoint-initdb.d
COPY --from=build /opt/quorate /opt/quorate
# A cache fits only the runtime that wrote it, so it is trained in this stage.
RUN /opt/quorate/libexec/train-aot || { cat /opt/quorate/training.log; echo "The image has no AOT cache."; }
# The other half of the container's memory is for RocksDB, network buffers and the JVM itself.
ENV QUORATE_HEAP=50% PGHOST=127.0.0.1 PGPORT=5433 PGUSER=quorate
# `start` runs the scripts of this directory in a new cluster.
ENV QUORATE_INIT_SCRIPTS=/docker-entrypoint-initdb.d
ENV PATH=/opt/quorate/bin:$PATH
USER 10001:10001
VOLUME /var/lib/quorate
EXPOSE 5433 7433 8433
HEALTHCHECK --interval=10s --timeout=8s --start-period=60s CMD ["pg_isready", "--timeout=5"]
# Temurin's script adds the authorities in /certificates to the trust store if USE_SYSTEM_CA_CERTS is set.
ENTRYPOINT ["/__cacert_entrypoint.sh", "/opt/quorate/bin/quorate"]
