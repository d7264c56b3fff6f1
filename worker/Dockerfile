# syntax=docker/dockerfile:1
# FlowCut's image where there is a container daemon; worker/image/build.py makes the same for CPUs without one.
#
#   docker build -f worker/Dockerfile --target cpu  -t registry.example.com/flowcut:VERSION-cpu .
#   docker build -f worker/Dockerfile --target cuda -t registry.example.com/flowcut:VERSION-cuda .
#
# Neither target was built where this was written: no daemon, no registry and no GPU was there. CI builds and runs the same
# file system by worker/image/build.py.
#
# Pin the bases before you release: replace each tag by TAG@sha256:DIGEST, as `docker buildx imagetools inspect TAG` prints it
# (Renovate keeps them up to date from then on). No digest stands here because no registry could be asked when this was
# written.
ARG BUILDER=debian:12-slim
ARG RUNTIME=debian:12-slim

# The program, its runtime and the bill of materials; MAVEN_ARGUMENTS takes -Pcuda.
FROM ${BUILDER} AS build
RUN apt-get update && apt-get install -y --no-install-recommends openjdk-17-jdk-headless curl unzip ca-certificates git \
    && rm -rf /var/lib/apt/lists/*
WORKDIR /build
COPY . .
ARG MAVEN_ARGUMENTS=""
RUN --mount=type=cache,target=/root/.m2 \
    ./mvnw -q -B -ntp -Dmaven.test.skip=true -Psupply-chain ${MAVEN_ARGUMENTS} package cyclonedx:makeAggregateBom@bill-of-materials \
    && ./mvnw -q -B -ntp -f worker dependency:copy@pytorch
RUN jlink --add-modules java.se,jdk.unsupported,jdk.httpserver,jdk.management,jdk.crypto.ec,jdk.crypto.cryptoki,jdk.zipfs,jdk.net,jdk.naming.dns,jdk.localedata \
        --strip-debug --no-header-files --no-man-pages --include-locales en --output /opt/java \
    && rm -f /opt/java/lib/security/cacerts \
    && cp -L "$(dirname "$(dirname "$(readlink -f "$(command -v javac)")")")/lib/security/cacerts" /opt/java/lib/security/cacerts \
    && /opt/java/bin/java -Xshare:dump
RUN mkdir -p /opt/flowcut && cp -r worker/target/lib worker/target/engines /opt/flowcut/ \
    && cp worker/target/flowcut-worker-*.jar /opt/flowcut/flowcut-worker.jar \
    && cp worker/image/flowcut.args target/flowcut-sbom.json LICENSE /opt/flowcut/ \
    && find /opt/flowcut -type f -exec touch -d 2026-11-24T00:00:00Z {} +

FROM build AS build-cuda
RUN --mount=type=cache,target=/root/.m2 \
    rm -rf worker/target/lib worker/target/flowcut-worker-*.jar \
    && ./mvnw -q -B -ntp -Dmaven.test.skip=true -Pcuda package -pl worker -am \
    && rm -rf /opt/flowcut/lib /opt/flowcut/engines && cp -r worker/target/lib /opt/flowcut/ \
    && cp worker/target/flowcut-worker-*.jar /opt/flowcut/flowcut-worker.jar \
    && find /opt/flowcut -type f -exec touch -d 2026-11-24T00:00:00Z {} +

FROM ${RUNTIME} AS cpu
RUN apt-get update && apt-get install -y --no-install-recommends libstdc++6 zlib1g libjpeg62-turbo liblcms2-2 \
    && rm -rf /var/lib/apt/lists/* \
    && groupadd -g 65532 flowcut && useradd -u 65532 -g 65532 -d /cache -s /usr/sbin/nologin flowcut \
    && mkdir /cache /models && chown flowcut:flowcut /cache /models
COPY --from=build /opt/java /opt/java
COPY --from=build /opt/flowcut /opt/flowcut
# GKE mounts the NVIDIA driver at /usr/local/nvidia, and leaves it to the image to look there.
ENV PATH=/opt/java/bin:/usr/bin:/bin HOME=/cache LANG=C.UTF-8 MALLOC_ARENA_MAX=2 OMP_WAIT_POLICY=PASSIVE \
    OPENCV_LOG_LEVEL=SILENT DJL_CACHE_DIR=/cache/djl LD_LIBRARY_PATH=/usr/local/nvidia/lib64
# The archive of the program's classes, from a run of it.
RUN java -XX:ArchiveClassesAtExit=/opt/flowcut/flowcut.jsa -XX:+UseParallelGC -Djava.awt.headless=true -Duser.home=/tmp/c \
        -Dorg.bytedeco.javacpp.cachedir=/tmp/c/javacpp -jar /opt/flowcut/flowcut-worker.jar demo --frames 4 --size 160x120 \
        --quiet --set metrics.port=9464 --out /tmp/demo && rm -rf /tmp/*
USER 65532:65532
WORKDIR /cache
EXPOSE 9464
ENTRYPOINT ["java", "@/opt/flowcut/flowcut.args"]
CMD ["--help"]

FROM cpu AS cuda
USER 0
# PyTorch's CUDA libraries, which Maven Central does not have in this version (docs/models.md); they bring cuDNN and cuBLAS,
# and the driver comes from the node (NVIDIA's container toolkit).
RUN apt-get update && apt-get install -y --no-install-recommends python3-pip \
    && pip3 install --no-cache-dir --break-system-packages --target /opt/torch \
        --index-url https://download.pytorch.org/whl/cu128 torch==2.7.1 \
    && apt-get purge -y python3-pip && apt-get autoremove -y && rm -rf /var/lib/apt/lists/* \
    && find /opt/torch -name '*.so*' -path '*/nvidia/*' -printf '%h\n' | sort -u >/etc/ld.so.conf.d/flowcut-cuda.conf && ldconfig
RUN rm -rf /opt/flowcut
COPY --from=build-cuda /opt/flowcut /opt/flowcut
ENV PYTORCH_LIBRARY_PATH=/opt/torch/torch/lib PYTORCH_VERSION=2.7.1 PYTORCH_FLAVOR=cu128 NVIDIA_VISIBLE_DEVICES=all \
    NVIDIA_DRIVER_CAPABILITIES=compute,utility
RUN java -XX:ArchiveClassesAtExit=/opt/flowcut/flowcut.jsa -XX:+UseParallelGC -Djava.awt.headless=true -Duser.home=/tmp/c \
        -Dorg.bytedeco.javacpp.cachedir=/tmp/c/javacpp -jar /opt/flowcut/flowcut-worker.jar demo --frames 4 --size 160x120 \
        --quiet --set metrics.port=9464 --out /tmp/demo && rm -rf /tmp/*
USER 65532:65532
