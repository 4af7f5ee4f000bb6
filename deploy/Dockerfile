# From the root of the repository: docker build -f deploy/Dockerfile -t wetware .
# This file has never run on a Docker engine; see "What has been tested" in docs/operate/deploy.md.
FROM --platform=$BUILDPLATFORM mcr.microsoft.com/dotnet/sdk:11.0 AS build
ARG TARGETARCH
WORKDIR /src
COPY . .
RUN --mount=type=cache,target=/root/.nuget/packages \
    dotnet publish Cli --arch "$TARGETARCH" -o /out/ww && mkdir -m 700 /out/data

FROM build AS build-scheduler
ARG TARGETARCH
RUN --mount=type=cache,target=/root/.nuget/packages \
    dotnet publish samples/Scheduler --arch "$TARGETARCH" -o /out/scheduler

FROM mcr.microsoft.com/dotnet/aspnet:11.0 AS runtime
# 1654 is the image's user "app". Kubernetes can only verify that a number is not root.
COPY --from=build --chown=1654:1654 /out/data /data
COPY LICENSE THIRD-PARTY-NOTICES.txt /app/
USER 1654:1654
VOLUME /data
ENV PATH=/app:$PATH

FROM runtime AS scheduler
COPY --from=build-scheduler /out/scheduler /app
EXPOSE 8080
STOPSIGNAL SIGINT
ENTRYPOINT ["scheduler", "--data", "/data", "--urls", "http://0.0.0.0:8080", "--listen", "/ip4/0.0.0.0/tcp/8822"]

FROM runtime AS ww
COPY --from=build /out/ww /app
# The node does not start until WW_SECRET_FILE, WW_SECRET or WW_AUTHORITY says who may connect.
# Other machines get only the probes from the HTTP port, unless it has TLS or WW_HTTP_TRUSTED_NETWORK is true.
ENV WW_DATA_FOLDER=/data WW_LISTEN=/ip4/0.0.0.0/tcp/8822 WW_HTTP=http://0.0.0.0:8823
# A node runs long enough to gain from dynamic PGO.
ENV DOTNET_TieredPGO=1
EXPOSE 8822/tcp 8822/udp 8823/tcp
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["ww", "health", "http://127.0.0.1:8823", "--timeout", "4"]
ENTRYPOINT ["ww"]
CMD ["start"]
