# Adds indexer-coordinator to the image that holds your PHP application. After scripts/package:
#   docker build -f conf/container/Dockerfile --build-arg BASE=your-shop -t shop-coordinator:1 target/dist
# The base image needs libstdc++, zlib, bash, coreutils, GNU grep, and the architecture and glibc version of the tarball
# (see docs/reference/installation.md). For Alpine or a different architecture, use jar.Dockerfile.
ARG BASE=php:8.3-cli-bookworm
FROM ${BASE}

USER 0
ARG TARGETARCH
ADD indexer-coordinator-*-linux-${TARGETARCH:-*}.tar.gz /opt/
RUN ln -s /opt/indexer-coordinator/bin/indexer-coordinator /usr/local/bin/ \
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
