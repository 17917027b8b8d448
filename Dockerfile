# Two stages: the SDK builds, an image without shell or package manager runs. `make image` builds it.
# These tags move with each patch of .NET and of Ubuntu. A build by hand takes the newest; a release takes their digests and one day of Ubuntu's
# archive, which its provenance names (.github/workflows/release.yaml).
ARG SDK=mcr.microsoft.com/dotnet/sdk:10.0-noble
ARG BASE=mcr.microsoft.com/dotnet/runtime-deps:10.0-noble-chiseled

FROM $SDK AS build
ARG TARGETARCH
ENV DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
WORKDIR /source

# What restore reads, and nothing else, so that a change of code leaves the layer with the packages as it was.
COPY global.json Directory.Build.props Directory.Packages.props ./
COPY src/Specs/Specs.csproj src/Specs/packages.lock.json src/Specs/
COPY src/Sync/Sync.csproj src/Sync/packages.lock.json src/Sync/
COPY src/Drift/Drift.csproj src/Drift/packages.lock.json src/Drift/
COPY src/Reconcile/Reconcile.csproj src/Reconcile/packages.lock.json src/Reconcile/
COPY src/Servers/Servers.csproj src/Servers/packages.lock.json src/Servers/
COPY src/Domains/Alertmanager/Domains.Alertmanager.csproj src/Domains/Alertmanager/packages.lock.json src/Domains/Alertmanager/
COPY src/Domains/Etcd/Domains.Etcd.csproj src/Domains/Etcd/packages.lock.json src/Domains/Etcd/
COPY src/Domains/Prometheus/Domains.Prometheus.csproj src/Domains/Prometheus/packages.lock.json src/Domains/Prometheus/
COPY src/Operator/Operator.csproj src/Operator/packages.lock.json src/Operator/

# Twice: the lock files name no runtime, and locked mode refuses any that they do not name (NU1004). So the first restore holds every
# package to its locked hash and unpacks it; the second takes those and adds the runtime itself, which no lock file covers.
RUN case "${TARGETARCH:-amd64}" in \
      amd64) rid=linux-x64 ;; \
      arm64) rid=linux-arm64 ;; \
      *) echo "no build for ${TARGETARCH}: amd64 and arm64 are known" >&2; exit 1 ;; \
    esac \
 && echo "$rid" > /rid \
 && dotnet restore src/Operator/Operator.csproj --locked-mode \
 && dotnet restore src/Operator/Operator.csproj -r "$rid" -p:SelfContained=true -p:PublishReadyToRun=true

# ReadyToRun: every network call of git is a short-lived child of this same program, and code compiled ahead halves what a start costs
# (measured: 0.15 s instead of 0.3 s). Together with the runtime (composite), since generic code of the runtime over this program's types
# cannot be compiled ahead otherwise: that saves another 0.3 s. src/Operator/CompiledAhead.targets leaves out what is called rarely.
COPY BannedSymbols.txt .editorconfig ./
COPY src/ src/
COPY deploy/rbac.yaml deploy/
COPY deploy/alertmanager/rbac.yaml deploy/alertmanager/
COPY deploy/etcd-tls/rbac.yaml deploy/etcd-tls/
COPY deploy/prometheus/rbac.yaml deploy/prometheus/
COPY examples/ examples/
RUN dotnet publish src/Operator/Operator.csproj -c Release -r "$(cat /rid)" --self-contained --no-restore \
      -p:PublishReadyToRun=true -p:PublishReadyToRunComposite=true -p:DebugType=none -p:PublishDocumentationFile=false -p:PublishReferencesDocumentationFiles=false -o /app \
 && ls /app/libgit2-*.so \
 && mkdir /state

# What the operator starts: git and ssh, with ssh-keygen, which checks signatures of commits. Beside them the time zones that documents name.
# This stage and the base are of the same release of Ubuntu.
FROM build AS programs
ARG UBUNTU_SNAPSHOT
COPY scripts/image-programs.sh scripts/image-base.txt scripts/
RUN apt-get update ${UBUNTU_SNAPSHOT:+--snapshot "$UBUNTU_SNAPSHOT"} \
 && apt-get install -y --no-install-recommends ${UBUNTU_SNAPSHOT:+--snapshot "$UBUNTU_SNAPSHOT"} curl git openssh-client tzdata tzdata-legacy \
 && scripts/image-programs.sh /programs

# Kustomize is the official release, which the script pins by version and checksum. KUSTOMIZE_URL selects a mirror or a file:// URL.
# Set KUSTOMIZE_SHA256 as well if that URL serves a different archive.
ARG TARGETARCH
ARG KUSTOMIZE_URL
ARG KUSTOMIZE_SHA256
COPY scripts/image-kustomize.sh scripts/
RUN scripts/image-kustomize.sh /programs "${TARGETARCH:-amd64}"

FROM $BASE
COPY --from=programs /programs/usr /usr
COPY --from=build /app /app
# The mirrors of the repositories; mount a volume where the root is read-only. Losing it costs one clone.
COPY --from=build --chown=1654:1654 /state /var/lib/gitops-operator
# The C library keeps memory apart for each thread otherwise: 20 MB more while much happens.
ENV MALLOC_ARENA_MAX=2
USER $APP_UID
ENTRYPOINT ["/app/gitops-operator"]
CMD ["run", "--config", "/etc/gitops-operator/config.yaml"]
