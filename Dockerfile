# One image with walrus and walrus-cli. Override the base images with --build-arg to use another registry.
ARG SDK_IMAGE=mcr.microsoft.com/dotnet/sdk:10.0
ARG RUNTIME_IMAGE=mcr.microsoft.com/dotnet/runtime-deps:10.0

FROM ${SDK_IMAGE} AS build
ENV DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
# Native AOT links with the C compiler. The executables need this image's glibc, so both images must be of one distribution release.
RUN apt-get update && apt-get install --yes --no-install-recommends gcc libc6-dev
WORKDIR /source
COPY global.json nuget.config Directory.Build.props Directory.Build.targets Directory.Packages.props .editorconfig ./
COPY src ./src
COPY eng ./eng
# Publish both programs to one directory, as eng/standalone does. It can be read-only, because the data is in a volume.
RUN if [ "$(uname -m)" = x86_64 ]; then target=linux-x64 aot=true; else target=linux-arm64 aot=false; fi \
 && dotnet publish src/Walrus.Node -c Release -o /app -p:StandaloneFor=$target -p:StandaloneAot=$aot \
 && dotnet publish src/Walrus.Cli -c Release -o /app -p:StandaloneFor=$target -p:StandaloneAot=$aot \
 && rm -f /app/*.dbg /app/*.pdb /app/alpine-librdkafka.so \
 && mkdir /empty

FROM ${RUNTIME_IMAGE}
# The non-root user of Microsoft's images (1654). A numeric ID lets Kubernetes verify that it is not root.
ARG APP_UID=1654
COPY --from=build /app /opt/walrus
COPY --chmod=755 eng/healthcheck /opt/walrus/ready
# Create the directory here, so that a new named volume is owned by that user.
COPY --from=build --chown=${APP_UID}:${APP_UID} /empty /data
ENV PATH=/opt/walrus:$PATH HOME=/tmp DOTNET_NOLOGO=1
USER ${APP_UID}
VOLUME /data
# The peer port (6000) is omitted, so that `docker run -P` does not publish it.
EXPOSE 8080 8081
# Listen on all of the container's addresses. --raft-advertise-host sets the advertised host (default: the container's name).
ENTRYPOINT ["walrus", "--data-dir", "/data", "--client-host", "0.0.0.0", "--http-host", "0.0.0.0", "--raft-host", "0.0.0.0"]
HEALTHCHECK --interval=2s --timeout=3s --start-period=30s --retries=5 CMD ["bash", "/opt/walrus/ready", "8081"]
