FROM mcr.microsoft.com/devcontainers/dotnet:11.0
RUN apt-get update \
  && apt-get install --yes --no-install-recommends bubblewrap busybox curl iproute2 make strace xz-utils \
  && rm -rf /var/lib/apt/lists/*
