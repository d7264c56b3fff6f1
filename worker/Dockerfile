# FlowCut's images, for CPUs, for NVIDIA's GPUs, and for models in Python on such GPUs:
#
#   docker build -f worker/Dockerfile --target cpu  -t registry.example.com/flowcut:VERSION .
#   docker build -f worker/Dockerfile --target cuda -t registry.example.com/flowcut:VERSION-cuda .
#   docker build -f worker/Dockerfile --target python -t registry.example.com/flowcut:VERSION-python .
#
# tools/release/image builds this file without a daemon. To pin the bases, give them as debian:13-slim@sha256:DIGEST.
#
# Whatever is fetched lies in a stage that has no sources, or in Maven's cache, so a change of the sources fetches nothing.
ARG BUILDER=debian:13-slim
ARG RUNTIME=debian:13-slim
# Empty means pip's own index, whose PyTorch is for CUDA 12.6.
ARG TORCH_INDEX=https://download.pytorch.org/whl/cu128

FROM ${BUILDER} AS jdk
# jlink strips native libraries with objcopy, which is in binutils.
RUN mkdir -p /usr/share/man/man1 && apt-get update \
    && apt-get install -y --no-install-recommends openjdk-25-jdk-headless binutils ca-certificates curl unzip \
    && rm -rf /var/lib/apt/lists/*
COPY worker/src/main/assembly/link-java /usr/local/bin/
# The image trusts the authorities of its builder, which are newer than those in the JDK's modules.
RUN link-java /opt/java && cp --remove-destination /etc/ssl/certs/java/cacerts /opt/java/lib/security/cacerts
WORKDIR /build

FROM jdk AS build
ARG MAVEN_ARGUMENTS=""
COPY . .
RUN --mount=type=cache,target=/root/.m2,sharing=locked worker/image/install ${MAVEN_ARGUMENTS}

FROM jdk AS build-cuda
ARG MAVEN_ARGUMENTS=""
COPY . .
# This image has another PyTorch.
RUN --mount=type=cache,target=/root/.m2,sharing=locked worker/image/install -Pcuda ${MAVEN_ARGUMENTS} \
    && rm -r /libraries/engines

FROM ${RUNTIME} AS runtime
# /data is for a disk that workers share. Any user may write the cache, as under `docker run --user`.
RUN apt-get update && apt-get install -y --no-install-recommends libstdc++6 zlib1g libjpeg62-turbo liblcms2-2 libudev1 \
    && rm -rf /var/lib/apt/lists/* \
    && groupadd -g 65532 flowcut && useradd -l -u 65532 -g 65532 -d /cache -s /usr/sbin/nologin flowcut \
    && install -d -o flowcut -g flowcut /models /data && install -d -o flowcut -g flowcut -m 1777 /cache \
    && mkdir -p /etc/flowcut/config && ln -s /opt/flowcut/flowcut /usr/local/bin/flowcut
COPY --from=jdk /opt/java /opt/java
# glibc would keep an arena of native memory for every thread. GKE mounts the NVIDIA driver and nvidia-smi at /usr/local/nvidia,
# and leaves it to the image to look there.
ENV PATH=/opt/java/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/nvidia/bin HOME=/cache LANG=C.UTF-8 MALLOC_ARENA_MAX=2 \
    OMP_WAIT_POLICY=PASSIVE OPENCV_LOG_LEVEL=SILENT DJL_CACHE_DIR=/cache/djl LD_LIBRARY_PATH=/usr/local/nvidia/lib64
LABEL org.opencontainers.image.title=flowcut org.opencontainers.image.licenses=Apache-2.0
WORKDIR /cache
EXPOSE 9464
ENTRYPOINT ["flowcut"]
CMD ["--help"]

FROM runtime AS cpu
COPY --from=build /libraries /opt/flowcut
COPY --from=build /program /opt/flowcut
RUN /opt/flowcut/archive-classes
USER 65532:65532

# PyTorch's libraries for CUDA, which Maven Central does not have in this version. They bring cuDNN and cuBLAS for ONNX Runtime
# too; the driver comes from the node.
FROM runtime AS runtime-cuda
ARG TORCH_INDEX
# Debian's pip fails on PyTorch's index. DJL would load libcaffe2_nvrtc at once, which fails without a driver; PyTorch finds it
# in its new place when a GPU needs it.
RUN export HOME=/root && apt-get update && apt-get install -y --no-install-recommends python3-venv ca-certificates \
    && python3 -m venv /tmp/pip && /tmp/pip/bin/pip install -q --no-cache-dir pip==25.2 \
    && /tmp/pip/bin/pip install -q --no-cache-dir --no-compile --target /opt/torch ${TORCH_INDEX:+--index-url "$TORCH_INDEX"} torch==2.7.1 \
    && apt-get purge -y --auto-remove python3-venv && rm -rf /var/lib/apt/lists/* /tmp/pip \
    && cd /opt/torch && find . -mindepth 1 -maxdepth 1 ! -name 'torch' ! -name 'torch-*' ! -name 'nvidia*' ! -name cusparselt -exec rm -r {} + \
    && find torch -mindepth 1 -maxdepth 1 ! -name lib -exec rm -r {} + \
    && mkdir -p on-demand/lib && mv torch/lib/libcaffe2_nvrtc.so on-demand/lib \
    && ls -d /opt/torch/nvidia/*/lib /opt/torch/on-demand/lib >/etc/ld.so.conf.d/flowcut-cuda.conf && ldconfig
# The flavour chooses among DJL's bindings, of which one is for CUDA.
ENV PYTORCH_LIBRARY_PATH=/opt/torch/torch/lib PYTORCH_VERSION=2.7.1 PYTORCH_FLAVOR=cu128 NVIDIA_VISIBLE_DEVICES=all \
    NVIDIA_DRIVER_CAPABILITIES=compute,utility

# Python gets a PyTorch for the same CUDA, so one driver suits both. Ultralytics needs the OpenCV that links libGL and GLib.
FROM runtime-cuda AS runtime-python
ARG TORCH_INDEX
COPY worker/image/requirements.txt /opt/python/
RUN export HOME=/root && apt-get update && apt-get install -y --no-install-recommends python3-venv ca-certificates libgl1 libglib2.0-0t64 \
    && rm -rf /var/lib/apt/lists/* && python3 -m venv /opt/python && cd /opt/python && bin/pip install -q --no-cache-dir pip==25.2 \
    && bin/pip install -q --no-cache-dir ${TORCH_INDEX:+--index-url "$TORCH_INDEX"} $(grep ^torch requirements.txt) \
    && bin/pip install -q --no-cache-dir -r requirements.txt
ENV PATH=/opt/python/bin:$PATH

FROM runtime-python AS python
COPY --from=build-cuda /libraries /opt/flowcut
COPY --from=build-cuda /program /opt/flowcut
RUN /opt/flowcut/archive-classes
USER 65532:65532

FROM runtime-cuda AS cuda
COPY --from=build-cuda /libraries /opt/flowcut
COPY --from=build-cuda /program /opt/flowcut
RUN /opt/flowcut/archive-classes
USER 65532:65532
