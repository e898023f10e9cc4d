# An image with a shell, to which you can add job handlers. `make dist` builds a smaller one.
# Configure it with DATABASE_URL and POSTRIDER_TO, or mount /etc/postrider/postrider.toml.
# From the root of the tree: docker build -f packaging/container/Dockerfile -t postrider .
FROM debian:13-slim AS build
WORKDIR /src
COPY scripts scripts
RUN scripts/install-deps run build dist
COPY . .
RUN make dist \
 && mkdir /out \
 && tar -xf build/dist/postrider-*.tar.gz -C /out --strip-components 1

FROM debian:13-slim
RUN --mount=source=scripts,target=/scripts \
    /scripts/install-deps run \
 && rm -rf /var/lib/apt/lists/* \
 && useradd --uid 10001 --create-home --home-dir /var/lib/postrider postrider
COPY --from=build /out /usr
COPY packaging/container/postrider.toml /etc/postrider/
ENV POSTRIDER_CONFIG=/etc/postrider/postrider.toml
USER 10001
WORKDIR /var/lib/postrider
ENTRYPOINT ["postrider"]
CMD ["relay", "--loop"]
