# Adds Java and indexer-coordinator to an Alpine or Debian image of any architecture. In the clone:
#   ./mvnw -Dquick package
#   docker build -f conf/container/jar.Dockerfile --build-arg BASE=your-shop -t shop-coordinator:1 .
# A Debian base must be version 12 or newer, for Java 17.
ARG BASE=php:8.3-cli-alpine
FROM ${BASE}

USER 0
RUN if command -v apk >/dev/null; then \
        apk add --no-cache bash coreutils grep openjdk17-jre-headless perl setpriv util-linux; \
    else \
        apt-get update \
        && apt-get install --yes --no-install-recommends default-jre-headless \
        && rm -rf /var/lib/apt/lists/*; \
    fi
COPY target/indexer-coordinator.jar /usr/local/share/indexer-coordinator/
COPY scripts/indexer-coordinator /usr/local/bin/
# COPY keeps the modes of the clone, which may exclude other users.
RUN chmod -R a+rX /usr/local/share/indexer-coordinator /usr/local/bin/indexer-coordinator \
    && indexer-coordinator --build-class-archive

# Any uid works. With a read-only root file system, mount a writable /tmp.
USER 33
ENV XDG_STATE_HOME=/tmp
# Keeps sudo and systemctl out of the advice in notifications.
ENV container=oci
EXPOSE 8085
# php-fpm images set SIGQUIT, which does not stop a node.
STOPSIGNAL SIGTERM
ENTRYPOINT ["indexer-coordinator"]
CMD ["run"]
