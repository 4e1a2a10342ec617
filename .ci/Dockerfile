# The system that .ci/in-container runs the checks on. .ci/install adds the servers and tools.
FROM debian:12
COPY --from=docker:28-cli /usr/local/bin/docker /usr/local/bin/
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
RUN apt-get update \
    && apt-get install --yes --no-install-recommends \
        binutils ca-certificates curl git netbase openjdk-17-jdk-headless procps tzdata unzip \
    && git config --system --add safe.directory '*'
ENV LANG=C.UTF-8
