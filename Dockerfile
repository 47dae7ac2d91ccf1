# One image with walrus and walrus-cli. Override the base images with --build-arg to use another registry.
ARG SDK_IMAGE=mcr.microsoft.com/dotnet/sdk:11.0
ARG RUNTIME_IMAGE=mcr.microsoft.com/dotnet/runtime-deps:11.0

FROM ${SDK_IMAGE} AS build
ENV DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
# Native AOT links with the C compiler. The executables need this image's glibc, so both images must be of one distribution release.
RUN apt-get update && apt-get install --yes --no-install-recommends gcc libc6-dev
WORKDIR /source
COPY global.json nuget.config Directory.Build.props Directory.Build.targets Directory.Packages.props .editorconfig LICENSE ./
COPY src ./src
COPY eng ./eng
# The last part of the version. The build context has no history to count.
ARG COMMIT_COUNT=0
# The timestamp of the SBOMs, in Unix seconds.
ARG SOURCE_DATE_EPOCH
# Publish both programs to one directory, as eng/standalone does. It can be read-only, because the data is in a volume.
RUN if [ "$(uname -m)" = x86_64 ]; then target=linux-x64 aot=true; else target=linux-arm64 aot=false; fi \
 && dotnet publish src/Walrus.Node -c Release -o /app -p:StandaloneFor=$target -p:StandaloneAot=$aot -p:CommitCount=$COMMIT_COUNT \
 && dotnet publish src/Walrus.Cli -c Release -o /app -p:StandaloneFor=$target -p:StandaloneAot=$aot -p:CommitCount=$COMMIT_COUNT \
 && rm -f /app/*.dbg /app/*.pdb /app/alpine-librdkafka.so \
 && install -m 755 eng/healthcheck /app/ready

FROM ${RUNTIME_IMAGE}
# The non-root user of Microsoft's images (1654). A numeric ID lets Kubernetes verify that it is not root.
ARG APP_UID=1654
COPY --from=build /app /opt/walrus
# A new named volume gets this owner and mode. Group 0 is for an arbitrary user, as in OpenShift or `docker run --user 1234`.
RUN install -d -m 770 -o ${APP_UID} -g 0 /data
# The health check and walrus-cli read the node's status file. /dev/shm is writable even if the root is read-only.
ENV PATH=/opt/walrus:$PATH HOME=/tmp DOTNET_NOLOGO=1 WALRUS_STATUS_FILE=/dev/shm/walrus.status
USER ${APP_UID}
VOLUME /data
# The peer port (6000) is omitted, so that `docker run -P` does not publish it.
EXPOSE 8080 8081
# Uses /data and listens on all addresses, unless a flag, a variable or a configuration file sets something else.
ENTRYPOINT ["walrus", "--container"]
HEALTHCHECK --interval=2s --timeout=3s --start-period=60s --retries=5 CMD ["bash", "/opt/walrus/ready"]
