# An image with the sandbox program. `make sandbox-image` builds it, and `make demo-in-cluster` runs its etcd client on a real cluster.
# The build follows the operator's Dockerfile. The image is only for demos and tests, and is not published in releases.
ARG SDK=mcr.microsoft.com/dotnet/sdk:11.0-resolute
ARG BASE=mcr.microsoft.com/dotnet/runtime-deps:11.0-resolute-chiseled

FROM --platform=$BUILDPLATFORM $SDK AS build
ARG TARGETARCH
ENV DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
WORKDIR /source

COPY global.json Directory.Build.props Directory.Packages.props ./
COPY sandbox/Sandbox.csproj sandbox/packages.lock.json sandbox/

# Restore twice, as in the operator's Dockerfile: first the locked packages, then the runtime, which is not in the lock file.
RUN case "${TARGETARCH:-amd64}" in \
      amd64) rid=linux-x64 ;; \
      arm64) rid=linux-arm64 ;; \
      *) echo "unsupported architecture ${TARGETARCH}: use amd64 or arm64" >&2; exit 1 ;; \
    esac \
 && echo "$rid" > /rid \
 && dotnet restore sandbox/Sandbox.csproj --locked-mode \
 && dotnet restore sandbox/Sandbox.csproj -r "$rid" -p:SelfContained=true

COPY BannedSymbols.txt .editorconfig ./
COPY sandbox/ sandbox/
RUN dotnet publish sandbox/Sandbox.csproj -c Release -r "$(cat /rid)" --self-contained --no-restore -p:RunAnalyzers=false \
      -p:DebugType=none -p:PublishDocumentationFile=false -p:PublishReferencesDocumentationFiles=false -o /app

FROM $BASE
COPY --from=build /app /app
USER $APP_UID
ENTRYPOINT ["/app/gitops-sandbox"]
CMD ["--help"]
