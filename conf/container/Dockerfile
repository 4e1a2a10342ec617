# Adds indexer-coordinator to the image that holds your PHP application. After scripts/package:
#   docker build -f conf/container/Dockerfile --build-arg BASE=your-shop -t shop-coordinator target/dist
# The base image needs glibc, libstdc++, zlib, bash, coreutils and GNU grep. Debian-based PHP images have them all.
ARG BASE=php:8.3-cli-bookworm
FROM ${BASE}

USER 0
ADD indexer-coordinator-*-linux-*.tar.gz /opt/
RUN ln -s /opt/indexer-coordinator/bin/indexer-coordinator /usr/local/bin/ \
    && indexer-coordinator --build-class-archive

# Any uid works. With a read-only root file system, mount a writable /tmp.
USER 33
ENV XDG_STATE_HOME=/tmp
EXPOSE 8085
# php-fpm images set SIGQUIT, which does not stop a node.
STOPSIGNAL SIGTERM
ENTRYPOINT ["indexer-coordinator"]
CMD ["run"]
