# From the root of the tree: docker build -f packaging/container/Dockerfile -t postrider:0.1.0 .
FROM debian:12-slim AS build
WORKDIR /src
COPY scripts scripts
RUN scripts/install-deps run build
COPY . .
RUN cmake --preset release -DPOSTRIDER_BUILD_TESTS=OFF -DPOSTRIDER_BUILD_EXAMPLES=OFF \
 && cmake --build --preset release --target postrider \
 && cmake --install build/release --component runtime --strip --prefix /out

FROM debian:12-slim
RUN --mount=source=scripts,target=/scripts \
    /scripts/install-deps run \
 && rm -rf /var/lib/apt/lists/* \
 && useradd --uid 10001 --create-home --home-dir /var/lib/postrider postrider
COPY --from=build /out/bin/postrider /usr/bin/
COPY packaging/debian/postrider.toml /etc/postrider/
ENV POSTRIDER_CONFIG=/etc/postrider/postrider.toml
USER 10001
WORKDIR /var/lib/postrider
ENTRYPOINT ["postrider"]
CMD ["relay", "--loop"]
